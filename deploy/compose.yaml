# Three nodes on one machine, for trying and testing. After scripts/package:
#
#   docker compose -f deploy/compose.yaml up --build --detach
#   redis-cli -p 7001 set k v
#
# Applications in the same network use the sentinels node1:26379, node2:26379 and node3:26379.
# Cluster clients there use port 36379.
# The ports are open to this machine only, so there is no password.
name: rondo

x-node: &node
  image: rondo:0.5.0
  pull_policy: never
  environment:
    RONDO_SEEDS: node1:6379,node2:6379,node3:6379
    RONDO_CLUSTER_SECRET_FILE: /run/secret/cluster
    RONDO_PROTECTED_MODE: "no"
    RONDO_SENTINEL_PORT: "26379"
    RONDO_NODE_MEMORY: 1gb
  depends_on:
    secret: {condition: service_completed_successfully}
  healthcheck:
    test: [CMD, rondo, ping]
    interval: 60s
    start_period: 60s
  restart: unless-stopped
  stop_grace_period: 5m
  ulimits:
    nofile: 65536

services:
  # Creates the cluster's secret once. It also builds the image for all: builds of one tag at the
  # same time collide.
  secret:
    image: rondo:0.5.0
    pull_policy: never
    build:
      context: ../target
      dockerfile: ../deploy/Dockerfile
    entrypoint: [sh, -c, "test -s cluster || head -c 32 /dev/urandom | base64 >cluster"]
    volumes: ["secret:/var/lib/rondo"]
  node1:
    <<: *node
    ports: ["127.0.0.1:7001:6379"]
    volumes: ["data1:/var/lib/rondo", "secret:/run/secret:ro"]
  node2:
    <<: *node
    ports: ["127.0.0.1:7002:6379"]
    volumes: ["data2:/var/lib/rondo", "secret:/run/secret:ro"]
  node3:
    <<: *node
    ports: ["127.0.0.1:7003:6379"]
    volumes: ["data3:/var/lib/rondo", "secret:/run/secret:ro"]

volumes:
  secret:
  data1:
  data2:
  data3:
