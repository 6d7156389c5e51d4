# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "raft.labels" . | nindent 4 }}
spec:
  ipFamilies: [IPv4]
  selector: {{- include "raft.labels" . | nindent 4 }}
  ports:
    - {name: {{ include "raft.scheme" . }}, port: 8080, targetPort: {{ include "raft.scheme" . }}}
---
# Gives each pod a DNS name. The nodes need these names to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "raft.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ipFamilies: [IPv4]
  selector: {{- include "raft.labels" . | nindent 4 }}
  ports:
    - {name: {{ include "raft.scheme" . }}, port: 8080, targetPort: {{ include "raft.scheme" . }}}
    {{- if not (include "raft.isService" .) }}
    - {name: monitoring, port: 8079, targetPort: monitoring}
    {{- end }}
    - {name: peers, port: 4053, targetPort: peers}
