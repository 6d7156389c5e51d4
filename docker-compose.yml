# A cluster of three nodes, a lighthouse through which they find each other, and a gateway:
#
#   docker-compose up --build
#
# Then http://localhost:8000 shows the cluster. Keys, values and changes are at https://localhost:8000: open the login link from
# `docker-compose exec -T gateway raft token link`. For the API,
# `docker-compose exec -T node raft token create --role admin` prints a token.
# `docker-compose up -d --scale node=5` makes it a cluster of five.
# For docker-compose 1.29 as well as for docker compose.

services:
  lighthouse:
    build:
      context: .
      target: lighthouse
    depends_on:
      ca: {condition: service_healthy}
    environment: &tls
      RAFT_CERTS: /certs
    volumes: ["lighthouse-certs:/certs:ro"]
    restart: unless-stopped
    stop_grace_period: 15s

  # All replicas share one volume; each takes a folder of it, and with it its name: n1, n2, n3.
  node:
    build: &raft
      context: .
      target: node
    depends_on: &first
      ca: {condition: service_healthy}
      lighthouse: {condition: service_started}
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
    volumes: ["data:/data", "node-certs:/certs:ro"]
    deploy:
      replicas: 3
    restart: unless-stopped
    stop_grace_period: 15s

  gateway:
    build: *raft
    command: gateway
    depends_on: *first
    environment:
      <<: *tls
      RAFT_SEED_NODES: *seeds
      RAFT_HTTP_HOSTS: *hosts
      RAFT_NODE: *own
      # Anybody at the port sees roles, terms and members over plain HTTP, but no keys: docs/server-security.md. 0 turns it off.
      RAFT_STATUS_VIEW: ${RAFT_STATUS_VIEW:-1}
      # For the addresses that the gateway prints.
      RAFT_HTTP_PUBLISHED: ${RAFT_PORT:-8000}
    volumes: ["gateway-certs:/certs:ro"]
    # RAFT_BIND=0.0.0.0 lets other machines reach the port.
    ports: ["${RAFT_BIND:-127.0.0.1}:${RAFT_PORT:-8000}:8080"]
    # Here, healthy means that the cluster is serving.
    healthcheck:
      test: ["CMD", "health", "/health/ready"]
    restart: unless-stopped
    stop_grace_period: 15s

  # Only this container has the key of the CA, and it has no network. It issues and renews the certificates of the others, for
  # the nodes n1 to n64: docs/server-security.md.
  ca:
    build: *raft
    command: cert distribute /issued --nodes 64 --watch
    network_mode: none
    environment:
      <<: *tls
      RAFT_HTTP_HOSTS: *hosts
    volumes:
      - certs:/certs
      - node-certs:/issued/node
      - gateway-certs:/issued/gateway
      - lighthouse-certs:/issued/lighthouse
    healthcheck:
      test: ["CMD", "test", "-e", "/issued/lighthouse/lighthouse.pem"]
      interval: 2s
      retries: 60
    restart: unless-stopped

volumes:
  certs:
  node-certs:
  gateway-certs:
  lighthouse-certs:
  data:
