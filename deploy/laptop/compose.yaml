# One node for development. Spring Boot's support for Docker Compose starts it and connects to it;
# for other clients, "docker compose port rondo 6379" prints the address.
#
# Build the image first, as deploy/Dockerfile describes. The port is open to this machine only, so
# there is no password.
services:
  rondo:
    image: rondo:0.5.0
    pull_policy: never
    labels:
      org.springframework.boot.service-connection: redis
    environment:
      RONDO_PROTECTED_MODE: "no"
      RONDO_NODE_MEMORY: 512mb
    ports: ["127.0.0.1::6379"]
    volumes: ["data:/var/lib/rondo"]
    healthcheck:
      test: [CMD, rondo, ping]
      interval: 60s
      start_period: 60s
      start_interval: 1s

volumes:
  data:
