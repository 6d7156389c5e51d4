# dotnet publish Service --os linux -o publish && docker compose up -d --build
x-node: &node
  build: .
  restart: unless-stopped
  depends_on:
    ca: {condition: service_completed_successfully}
  environment:
    Raft__Members: &members n1=n1:4053,n2=n2:4053,n3=n3:4053
    # Without it, the service creates a token in /data/operator/token.
    Raft__Api__Token: ${OPERATOR_TOKEN:-}

services:
  # Only this container has the key of the CA. Each "up" renews the certificates of the nodes, which are valid for a year.
  ca:
    build: .
    command: --Raft:IssueTo /certs
    environment:
      Raft__Members: *members
    network_mode: none
    volumes: ["ca:/data", "n1-certs:/certs/n1", "n2-certs:/certs/n2", "n3-certs:/certs/n3"]
  n1:
    <<: *node
    command: --Raft:NodeId n1 --Raft:Certificates /certs/n1
    ports: ["127.0.0.1:5001:8080"]
    volumes: ["n1:/data", "n1-certs:/certs/n1:ro"]
  n2:
    <<: *node
    command: --Raft:NodeId n2 --Raft:Certificates /certs/n2
    ports: ["127.0.0.1:5002:8080"]
    volumes: ["n2:/data", "n2-certs:/certs/n2:ro"]
  n3:
    <<: *node
    command: --Raft:NodeId n3 --Raft:Certificates /certs/n3
    ports: ["127.0.0.1:5003:8080"]
    volumes: ["n3:/data", "n3-certs:/certs/n3:ro"]

volumes:
  ca:
  n1:
  n2:
  n3:
  n1-certs:
  n2-certs:
  n3-certs:
