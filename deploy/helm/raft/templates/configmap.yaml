{{- if include "raft.isService" . -}}
# Outside the pods' template, so that a change of their number restarts none: it could coincide with the drains of others.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-bootstrap
  labels: {{- include "raft.labels" . | nindent 4 }}
data:
  # A majority of the pods, so that those of a new service can't form two clusters.
  expect: "{{ div (int .Values.replicas) 2 | add1 | max 3 }}"
{{- end }}
