# The cluster of docker-compose.yml with its journals in PostgreSQL:
#
#   docker-compose -f docker-compose.yml -f docker-compose.postgres.yml up -d --build
#
# To use an existing server, remove the service postgres and name yours in RAFT_JOURNAL_CONNECTION.

services:
  postgres:
    image: postgres:17
    environment:
      POSTGRES_USER: raft
      POSTGRES_DB: raft
      POSTGRES_PASSWORD: ${RAFT_POSTGRES_PASSWORD:-raft}
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "localhost", "-U", "raft"]
      interval: 2s
      retries: 30
    restart: unless-stopped

  # The nodes keep their names, and marks that show what the database lost, on their volume.
  node:
    depends_on:
      postgres:
        condition: service_healthy
    environment:
      RAFT_JOURNAL: postgres
      RAFT_JOURNAL_CONNECTION: Host=postgres;Database=raft;Username=raft;Password=${RAFT_POSTGRES_PASSWORD:-raft}

volumes:
  postgres:
