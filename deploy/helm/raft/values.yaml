# docs/kubernetes.md has the procedures.

# No image is published. Build it with `docker build --target node -t IMAGE .`
# Nobody else can push to this default, unlike a name on Docker Hub.
image: localhost/raft:local
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The number of nodes, from 3 to 9. To change it later, follow "Grow and shrink" in docs/kubernetes.md.
replicas: 3

# The Secret with ca.pem, root-token, and node-POD.pem for each pod. Empty: RELEASE-certs.
certsSecret: ""

clusterDomain: cluster.local

# Additional names under which clients reach the API, such as that of an Ingress.
httpHosts: []

# Additional environment variables for the nodes: docs/configure.md.
env:
  RAFT_LOG_FORMAT: json
  # Raise this together with storage.size, up to a third of it.
  RAFT_MAX_STATE_BYTES: 256MiB

# No CPU limit: a throttled leader misses its heartbeats.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 2Gi}

storage:
  size: 8Gi
  # Empty: the default class. SQLite needs a block device, not NFS.
  className: ""

# One machine with two of three pods takes the majority with it. Use false only to try the chart on a single machine.
onePodPerMachine: true
nodeSelector: {}
tolerations: []
podAnnotations: {}

networkPolicy:
  enabled: true
  # Who may reach the API, besides the pods of this namespace with the label RELEASE-client: "true". A list of NetworkPolicyPeer.
  clients: []
  # Who may read metrics and health without a token. A list of NetworkPolicyPeer.
  monitoring: []
  # Where the nodes may connect, besides DNS and each other. A list of NetworkPolicyEgressRule.
  egress: []
