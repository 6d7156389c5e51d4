# dotnet publish Service --os linux -o publish && docker compose up -d --build
services:
  # Only this container has the key of the CA. Each "up" renews the certificates of n1 to n64, which are valid for a year.
  ca:
    build: .
    command: --Raft:IssueTo /certs
    network_mode: none
    volumes: ["ca:/data", "certs:/certs"]

  # The replicas find each other under the name "node". Each takes a folder of the volume "data", and with it its node id.
  node:
    build: .
    depends_on:
      ca: {condition: service_completed_successfully}
    environment:
      Raft__Discovery: node
      Raft__Certificates: /certs
      Raft__Placement: "true"
      # A further replica gets a share of the actors once it has stayed this long, so that a passing one splits nothing.
      Raft__Actors__SplitAfter: ${SPLIT_AFTER:-30m}
      # How long a replica that stops may take to hand its data over. Keep stop_grace_period 30 s above it.
      Raft__DrainOnStop: 90s
      # Without it, the service creates a token in /data/operator/token.
      Raft__Api__Token: ${OPERATOR_TOKEN:-}
    # Each replica gets a free port: docker compose port node 8080
    ports: ["127.0.0.1::8080"]
    volumes: ["data:/data", "certs:/certs:ro"]
    deploy:
      replicas: 3
    # A replica that was removed from the Akka cluster exits, and rejoins when it is restarted.
    restart: unless-stopped
    stop_grace_period: 2m

volumes:
  ca:
  certs:
  data:
