# A cluster of three nodes, a lighthouse through which they find each other, and a gateway:
#
#   docker-compose up --build
#
# Then http://localhost:8000 shows the cluster. Keys, values and changes are at https://localhost:8000: open the login link that
# the gateway prints, or a new one from `docker-compose exec -T gateway raft token link`. For the API,
# `docker-compose exec -T node raft token create --role admin` prints a token.
# `docker-compose up -d --scale node=5` makes it a cluster of five.
# For docker-compose 1.29 as well as for docker compose.

services:
  lighthouse:
    build:
      context: .
      target: lighthouse
    # The first process creates a CA on this volume, and each issues its own certificate: docs/security.md.
    environment: &tls
      RAFT_CERTS: /certs
      RAFT_CERTS_AUTO: 1
    volumes: ["certs:/certs"]
    restart: unless-stopped
    stop_grace_period: 15s

  # All replicas share one volume; each takes a folder of it, and with it its name: n1, n2, n3.
  node:
    build: &raft
      context: .
      target: node
    depends_on: [lighthouse]
    environment:
      <<: *tls
      RAFT_BOOTSTRAP_EXPECT: 3
      RAFT_SEED_NODES: &seeds lighthouse:4053,node:4053
      # New replicas get a vote, up to five voters, and replicas that are gone for this long lose theirs.
      RAFT_JOIN: "on"
      RAFT_DEAD_NODE_TIMEOUT: ${RAFT_DEAD_NODE_TIMEOUT:-1m}
      # 1 signs the log of a new cluster: docs/signed-log.md.
      RAFT_SIGN_LOG: ${RAFT_SIGN_LOG:-0}
      # Host names that HTTP requests may use, besides localhost and IP addresses: docs/http-api.md, "Who may ask".
      RAFT_HTTP_HOSTS: &hosts node,gateway,${RAFT_HTTP_HOSTS:-}
      # For `docker-compose exec -T node raft status`.
      RAFT_NODE: &own https://localhost:8080
    volumes: ["data:/data", "certs:/certs"]
    deploy:
      replicas: 3
    restart: unless-stopped
    stop_grace_period: 15s

  gateway:
    build: *raft
    command: gateway
    depends_on: [lighthouse]
    environment:
      <<: *tls
      RAFT_SEED_NODES: *seeds
      RAFT_HTTP_HOSTS: *hosts
      RAFT_NODE: *own
      # Whoever reaches the port sees roles, terms and members over plain HTTP, but no keys: docs/security.md. 0 turns it off.
      RAFT_STATUS_VIEW: ${RAFT_STATUS_VIEW:-1}
      # For the addresses that the gateway prints.
      RAFT_HTTP_PUBLISHED: ${RAFT_PORT:-8000}
    volumes: ["certs:/certs"]
    ports: ["${RAFT_PORT:-8000}:8080"]
    # Here, healthy means that the cluster is serving.
    healthcheck:
      test: ["CMD", "health", "/health/ready"]
    restart: unless-stopped
    stop_grace_period: 15s

volumes:
  certs:
  data:
