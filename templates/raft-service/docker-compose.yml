# dotnet publish Service --os linux -o publish && docker compose up -d --build
x-node: &node
  build: .
  restart: unless-stopped
  depends_on:
    ca: {condition: service_completed_successfully}
  environment:
    Nodes__n1__Raft: n1:4053
    Nodes__n2__Raft: n2:4053
    Nodes__n3__Raft: n3:4053
    # Without it, the dashboard and the API below /raft answer nobody outside the container.
    OperatorToken: ${OPERATOR_TOKEN:-}

services:
  # Only this container has the key of the CA. Each "up" renews the certificates of the nodes, which are valid for a year.
  ca:
    build: .
    command: --IssueTo /certs
    network_mode: none
    volumes: ["ca:/data", "n1-certs:/certs/n1", "n2-certs:/certs/n2", "n3-certs:/certs/n3"]
  n1:
    <<: *node
    command: --NodeId n1 --Certs /certs/n1
    ports: ["127.0.0.1:5001:8080"]
    volumes: ["n1:/data", "n1-certs:/certs/n1:ro"]
  n2:
    <<: *node
    command: --NodeId n2 --Certs /certs/n2
    ports: ["127.0.0.1:5002:8080"]
    volumes: ["n2:/data", "n2-certs:/certs/n2:ro"]
  n3:
    <<: *node
    command: --NodeId n3 --Certs /certs/n3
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
