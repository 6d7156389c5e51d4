# dotnet publish Service -o publish && docker compose up -d --build
#
# Port 4053 has no authentication, so it stays inside the network of these containers.
x-node: &node
  build: .
  restart: unless-stopped
  environment:
    Nodes__n1__Raft: n1:4053
    Nodes__n2__Raft: n2:4053
    Nodes__n3__Raft: n3:4053

services:
  n1:
    <<: *node
    command: --NodeId n1
    ports: ["127.0.0.1:5001:8080"]
    volumes: ["n1:/data"]
  n2:
    <<: *node
    command: --NodeId n2
    ports: ["127.0.0.1:5002:8080"]
    volumes: ["n2:/data"]
  n3:
    <<: *node
    command: --NodeId n3
    ports: ["127.0.0.1:5003:8080"]
    volumes: ["n3:/data"]

volumes:
  n1:
  n2:
  n3:
