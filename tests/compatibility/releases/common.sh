# What the scripts here share: the builds of releases, and their processes on loopback.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
unset "${!RAFT_@}" "${!OTEL_@}"
# Older commits treat an advisory as an error.
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 NuGetAudit=false
# A release runs on its own .NET if that is installed, and otherwise on this one.
export DOTNET_ROLL_FORWARD=Major

readonly builds=${RELEASE_BUILDS:-${XDG_CACHE_HOME:-$HOME/.cache}/raft-releases}
work=$(mktemp -d)
declare -A processes=()
trap 'stop_all; rm -rf "$work"' EXIT

fail() { echo "$*" >&2; exit 1; }

build() { dotnet build -c Release -v quiet "$@" >"$work/build.log" 2>&1 || fail "$(cat "$work/build.log")"; }

# dll TREE PROJECT NAME: prints the path of a program that is built in a tree of sources.
dll() { echo "$1/$2/bin/Release/$(sed -n 's/.*<TargetFramework>\(.*\)<.*/\1/p' "$1/Directory.Build.props")/$3.dll"; }
raft_dll() { dll "$1" src/Raft.Host raft; }
lighthouse_dll() { dll "$1" src/Raft.Lighthouse raft-lighthouse; }

# export_release COMMIT: puts its sources into $builds/COMMIT, unless they are there.
export_release() {
  [[ ! -d $builds/$1 ]] || return 0
  git cat-file -e "$1^{commit}" 2>/dev/null || fail "This clone lacks the commit $1. Run git fetch --unshallow."
  rm -rf "$builds/$1.part" && mkdir -p "$builds/$1.part"
  git archive "$1" | tar -x -C "$builds/$1.part"
  # Today's SDK builds it, and may find more to warn of.
  cp global.json "$builds/$1.part"
  sed -i '/<TreatWarningsAsErrors>/d' "$builds/$1.part/Directory.Build.props"
  mv "$builds/$1.part" "$builds/$1"
}

# build_release COMMIT: builds its two programs in $builds/COMMIT, unless they are there.
build_release() {
  export_release "$1"
  [[ ! -f $(raft_dll "$builds/$1") || ! -f $(lighthouse_dll "$builds/$1") ]] || return 0
  build "$builds/$1/src/Raft.Host"
  build "$builds/$1/src/Raft.Lighthouse"
}

# Prints a port that no socket has and that this script has not used, below those of outgoing connections.
free_port() {
  local port
  touch "$work/ports"
  while true; do
    port=$((20000 + SRANDOM % 12000))
    grep -qsE "^$port$|:$(printf %04X "$port") " "$work/ports" /proc/net/tcp{,6} || break
  done
  echo "$port" | tee -a "$work/ports"
}

# start NAME [VARIABLE=VALUE...] COMMAND...
start() {
  env "${@:2}" >>"$work/$1.log" 2>&1 </dev/null &
  processes[$1]=$!
}

# stop NAME [SIGNAL]
stop() {
  kill "-${2:-TERM}" "${processes[$1]}" 2>/dev/null || true
  wait "${processes[$1]}" 2>/dev/null || true
  unset "processes[$1]"
}

stop_all() {
  local name
  for name in "${!processes[@]}"; do stop "$name" "$([[ $name == postgres ]] && echo QUIT || echo KILL)"; done
}

# await COMMAND...: repeats it until it succeeds, for at most two minutes.
await() {
  local -r end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "Not within two minutes: $*" >&2; tail -n 8 "$work"/*.log >&2; return 1; }
    sleep 0.3
  done
}

http() { curl --silent --show-error --fail --noproxy '*' --max-time 30 "$@"; }

# field NAME: prints the first value of that name in the JSON on standard input.
field() { grep -oE "\"$1\":\"?[^,\"}]*" | sed -n '1s/^[^:]*:"\?//p'; }

# check WHAT COMMAND...: notes a result for $release.
check() {
  if "${@:2}" >"$work/output" 2>&1; then
    echo "ok $release: $1"
  else
    echo "FAILED $release: $1"
    sed 's/^/  /' "$work/output" | tail -n 40
  fi | tee -a "$work/results"
}

summarize() {
  local failed
  failed=$(grep -c ^FAILED "$work/results") || true
  echo "$(grep -c ^ok "$work/results") passed, $failed failed"
  [[ $failed -eq 0 ]]
}
