apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "raft.labels" . | nindent 4 }}
spec:
  # One, even with five nodes: the cluster then survives a failure during maintenance.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "raft.labels" . | nindent 6 }}
