# Takes the branches of the templates that the defaults leave out.
image: registry.example.com/raft:1
imagePullSecrets: [{name: registry}]
replicas: 5
certsSecret: own-certs
envSecret: own-env
backupTo: s3://orders/prod
serviceAccountName: orders
clusterDomain: example.internal
httpHosts: ["*.example.com"]
env: {RAFT_SIGN_LOG: "1"}
storage: {size: 100Gi, className: fast}
onePodPerMachine: false
nodeSelector: {disk: ssd}
tolerations: [{key: storage, operator: Exists}]
podAnnotations: {prometheus.io/port: "8079"}
networkPolicy:
  clients: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}]
  monitoring: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  egress: [{ports: [{port: 4317}]}]
