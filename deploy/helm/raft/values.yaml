# docs/deploy.md has the procedures for a service, and docs/kubernetes.md those for the server.

# What the image runs. service: your program, which calls UseRaft and listens on port 8080. server: the key-value server raft.
runs: server

# No image is published. Build that of the server with `docker build --target node -t IMAGE .`
# Nobody else can push to this default, unlike a name on Docker Hub.
image: localhost/raft:local
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The number of nodes, from 3 to 9. To change it for the server, follow "Grow and shrink" in docs/kubernetes.md.
replicas: 3

# The Secret with the certificates of all nodes, and for the server its root-token. Empty: RELEASE-certs.
certsSecret: ""

# A Secret whose keys become environment variables, such as the key of the backups and the credentials of their storage.
# A service needs one with Raft__Api__Token. Empty: RELEASE-env for a service, and none for the server.
envSecret: ""

# Additional environment variables: docs/configure.md. The server gets RAFT_LOG_FORMAT: json and RAFT_MAX_STATE_BYTES: 256MiB,
# unless you set them here. Raise the latter together with storage.size, up to a third of it.
env: {}

# Where automatic backups go: s3://BUCKET/PREFIX or azblob://CONTAINER/PREFIX.
backupTo: ""
# Instead: a PersistentVolumeClaim that all pods can mount (ReadWriteMany). It becomes the folder /backups.
backupClaim: ""

# How long a pod of a service may take to hand its data to the others when it stops. With three pods, none does.
drainSeconds: 90

clusterDomain: cluster.local

# Additional names under which clients reach the API, such as that of an Ingress.
httpHosts: []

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
# For the workload identity with which the pods reach the storage of the backups.
serviceAccountName: ""

networkPolicy:
  enabled: true
  # Who may reach port 8080, besides the pods of this namespace with the label RELEASE-client: "true". A list of NetworkPolicyPeer.
  clients: []
  # Who may read the server's metrics and health without a token. A list of NetworkPolicyPeer.
  monitoring: []
  # Where the nodes may connect, besides DNS and each other. A list of NetworkPolicyEgressRule.
  # Empty: anywhere for a service and for a server with backupTo, and nowhere for any other server.
  egress: []
