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

{{/* Kubernetes fills in $(POD_NAME) and $(POD_NAMESPACE), so the rendered manifests fit each namespace. */}}
{{- define "raft.env" -}}
{{- $name := .Release.Name }}
{{- $domain := printf "$(POD_NAMESPACE).svc.%s" .Values.clusterDomain }}
{{- $members := list }}
{{- range until (int .Values.replicas) }}
{{- $members = append $members (printf "%s-%d=%s-%d.%s-peers.%s:4053" $name . $name . $name $domain) }}
{{- end }}
{{- $hosts := .Values.httpHosts }}
{{- range $host := list $name (printf "$(POD_NAME).%s-peers" $name) }}
{{- range list "" ".$(POD_NAMESPACE)" ".$(POD_NAMESPACE).svc" (print "." $domain) }}
{{- $hosts = append $hosts (print $host .) }}
{{- end }}
{{- end -}}
RAFT_NODE_ID: $(POD_NAME)
RAFT_MEMBERS: {{ join "," $members }}
RAFT_DATA: /data
RAFT_CERTS: /certs
RAFT_HTTP: 0.0.0.0:8080
RAFT_HTTP_MONITORING: 0.0.0.0:8079
RAFT_HTTP_HOSTS: {{ join "," $hosts | quote }}
RAFT_NODE: https://localhost:8080
{{- end }}
