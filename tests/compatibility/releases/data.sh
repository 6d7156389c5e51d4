# Lets the raft program of a release write data. The caller sets $tree, its build, and $out, the folder for the fixtures.

declare -A values=()
url=

# start_node FOLDER [VARIABLE=VALUE...]
start_node() {
  url=http://127.0.0.1:$(free_port) values=()
  : >"$work/expected"
  start node RAFT_NODE_ID=n1 RAFT_MEMBERS="n1=127.0.0.1:$(free_port)" RAFT_HTTP="${url#http://}" RAFT_DATA="$1" \
    RAFT_SNAPSHOT_KEEP_ENTRIES=0 "${@:2}" dotnet "$(raft_dll "$tree")" node
  await http "$url/health/ready"
}

# put KEY BASE64 [CURL-OPTION...]
put() {
  local revision
  revision=$(base64 -d <<<"$2" | http -X PUT --data-binary @- "${@:3}" "$url/api/kv/$1" | field revision)
  values[$1]="value $1 $revision $2"
}

delete() {
  http -X DELETE "$url/api/kv/$1" >/dev/null
  unset "values[$1]"
}

text() { printf %s "$*" | base64 -w0; }

# fill PREFIX: one write of each kind.
fill() {
  put "$1-once" "$(text once)" -H "Idempotency-Key: $1"
  echo "repeat ${values[$1-once]#value } $1" >>"$work/expected"
  put "$1-once" "$(text a repetition must not undo this)"
  put "$1-empty" ""
  put "$1-bytes" "$(printf "$(printf '\\x%02x' {0..255})" | base64 -w0)"
  put "$1%2Fgr%C3%BC%C3%9Fe%20%E4%B8%96" "$(text grüße)"
  put "$1-deleted" "$(text deleted)"
  delete "$1-deleted"
  put "$1-swapped" "$(text first)" -H "If-None-Match: *"
  put "$1-swapped" "$(text second)" -H "If-Match: \"$(cut -d' ' -f3 <<<"${values[$1-swapped]}")\""
  put shared "$(text "$1")"
}

fill_around_snapshot() {
  fill before
  http -X POST -H "Content-Type: application/json" -d '{}' "$url/api/snapshot" >/dev/null
  fill after
  delete before-empty
}

note_cluster() { printf 'cluster %s\n' "$(http "$url/api/status" | field clusterId)" >>"$work/expected"; }

note_values() { printf '%s\n' "${values[@]}" >>"$work/expected"; }

# keep NAME: makes a fixture of the folder $work/NAME and the file $work/expected.
keep() {
  ! grep -rlaF -e "$work" -e "$builds" -e "@$HOSTNAME:" -e "=$HOSTNAME:" "$work/$1" || fail "These files name this machine."
  tar -C "$work/$1" --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 -c . | gzip -9n >"$out/$1.tar.gz"
  LC_ALL=C sort "$work/expected" >"$out/$1.txt"
}

# write_folder NAME SIGNAL FILL...
write_folder() {
  start_node "$work/$1"
  "${@:3}"
  note_cluster
  note_values
  stop node "$2"
  [[ $2 != KILL || -s $work/$1/journal.db-wal ]] || fail "The killed node left no write-ahead log."
  keep "$1"
}

write_backup() {
  mkdir "$work/backup"
  start_node "$work/backed-up"
  fill_around_snapshot
  note_values
  dotnet "$(raft_dll "$tree")" backup "$work/backup/state.backup" --node "$url" >/dev/null
  stop node
  keep backup
}

write_postgres() {
  local programs port as_user=()
  programs=$(dirname "$(printf '%s\n' /usr/lib/postgresql/*/bin/initdb | sort -V | tail -n 1)") port=$(free_port)
  [[ -d $programs ]] || fail "Install PostgreSQL: a release is recorded with a dump of its journal."
  mkdir "$work/server"
  if [[ $(id -u) -eq 0 ]]; then
    as_user=(setpriv --reuid postgres --regid postgres --clear-groups)
    chmod o+x "$work" && chown postgres "$work/server"
  fi
  env -C / "${as_user[@]}" "$programs/initdb" -D "$work/server" -U postgres -A trust -E UTF8 --no-sync >/dev/null
  start postgres -C / "${as_user[@]}" "$programs/postgres" -D "$work/server" -h 127.0.0.1 -p "$port" -k ''
  await "$programs/pg_isready" -h 127.0.0.1 -p "$port"
  start_node "$work/postgres" RAFT_JOURNAL=postgres RAFT_JOURNAL_CONNECTION="Host=127.0.0.1;Port=$port;Username=postgres"
  fill_around_snapshot
  note_cluster
  note_values
  stop node
  "$programs/pg_dump" -h 127.0.0.1 -p "$port" -U postgres --no-owner --inserts | grep -v '^\\' >"$work/postgres/dump.sql"
  stop postgres INT
  keep postgres
}
