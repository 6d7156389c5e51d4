{{- define "raft.labels" -}}
app.kubernetes.io/name: raft
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "raft.certsSecret" -}}
{{ .Values.certsSecret | default (printf "%s-certs" .Release.Name) }}
{{- end }}

{{- define "raft.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
resources: {{- toYaml .Values.resources | nindent 2 }}
{{- end }}

{{/* "true" for a service, and empty for the server. */}}
{{- define "raft.isService" -}}
{{- if eq (toString .Values.runs) "service" }}true{{ end }}
{{- end }}

{{- define "raft.envSecret" -}}
{{ .Values.envSecret | default (include "raft.isService" . | empty | ternary "" (printf "%s-env" .Release.Name)) }}
{{- end }}

{{/* The name of port 8080. */}}
{{- define "raft.scheme" -}}
{{ include "raft.isService" . | empty | ternary "https" "http" }}
{{- end }}

{{/* The rest of a probe's httpGet. */}}
{{- define "raft.probePort" -}}
{{ include "raft.isService" . | empty | ternary "port: monitoring, scheme: HTTPS" "port: http" }}
{{- end }}

{{- define "raft.backupTo" -}}
{{- if and .Values.backupTo .Values.backupClaim }}{{ fail "backupTo and backupClaim are both set. Remove one." }}{{ end }}
{{- .Values.backupClaim | empty | ternary (.Values.backupTo | default "") "/backups" }}
{{- end }}

{{/* Kubernetes fills in $(POD_NAME) and $(POD_NAMESPACE), so the rendered manifests fit each namespace. */}}
{{- define "raft.hosts" -}}
{{- $hosts := .Values.httpHosts }}
{{- range $host := list .Release.Name (printf "$(POD_NAME).%s-peers" .Release.Name) }}
{{- range list "" ".$(POD_NAMESPACE)" ".$(POD_NAMESPACE).svc" (print ".$(POD_NAMESPACE).svc." $.Values.clusterDomain) }}
{{- $hosts = append $hosts (print $host .) }}
{{- end }}
{{- end }}
{{- join "," $hosts | quote }}
{{- end }}

{{- define "raft.serverEnv" -}}
{{- $name := .Release.Name }}
{{- $domain := printf "$(POD_NAMESPACE).svc.%s" .Values.clusterDomain }}
{{- $members := list }}
{{- range until (int .Values.replicas) }}
{{- $members = append $members (printf "%s-%d=%s-%d.%s-peers.%s:4053" $name . $name . $name $domain) }}
{{- end -}}
RAFT_NODE_ID: $(POD_NAME)
RAFT_MEMBERS: {{ join "," $members }}
RAFT_DATA: /data
RAFT_CERTS: /certs
RAFT_HTTP: 0.0.0.0:8080
RAFT_HTTP_MONITORING: 0.0.0.0:8079
RAFT_HTTP_HOSTS: {{ include "raft.hosts" . }}
RAFT_NODE: https://localhost:8080
{{- with include "raft.backupTo" . }}
RAFT_BACKUP_TO: {{ quote . }}
{{- end }}
{{- end }}

{{/* The pod RELEASE-1 is the node n1, so the certificates that a service issues without knowing its members fit. */}}
{{- define "raft.serviceEnv" -}}
Raft__NodeId: n$(POD_INDEX)
Raft__Discovery: {{ .Release.Name }}-peers.$(POD_NAMESPACE).svc.{{ .Values.clusterDomain }}
Raft__Data: /data
Raft__Certificates: /certs
Raft__Placement: "true"
Raft__Machine: $(POD_MACHINE)
Raft__DrainOnStop: {{ int .Values.drainSeconds }}s
Raft__Api__Hosts: {{ include "raft.hosts" . }}
{{- with include "raft.backupTo" . }}
Raft__Backup__To: {{ quote . }}
{{- end }}
{{- end }}
