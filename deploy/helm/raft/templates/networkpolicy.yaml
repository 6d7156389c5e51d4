{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "raft.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "raft.labels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: 4053}]
      from:
        - podSelector:
            matchLabels: {{- include "raft.labels" . | nindent 14 }}
    - ports: [{port: 8080}]
      from:
        - podSelector:
            matchLabels:
              {{ .Release.Name }}-client: "true"
        {{- with .Values.networkPolicy.clients }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports: [{port: 8079}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
  egress:
    - ports: [{port: 4053}]
      to:
        - podSelector:
            matchLabels: {{- include "raft.labels" . | nindent 14 }}
    # DNS, at any address: a cache on the machine is not a pod.
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    {{- if .Values.networkPolicy.egress }}{{ toYaml .Values.networkPolicy.egress | nindent 4 }}
    {{- else if or (include "raft.isService" .) .Values.backupTo }}
    - {}
    {{- end }}
{{- end }}
