# The Debian package in an image. After scripts/package:
#
#   docker build -f deploy/Dockerfile -t rondo:0.5.0 target
#
# Settings are variables: RONDO_NODE_MEMORY is node-memory. Options replace the whole command, so
# begin them with "server --dir /var/lib/rondo". A node refuses to start empty beside its data.
FROM debian:trixie-slim

# a fixed number, because Kubernetes compares and assigns numbers
RUN useradd --system --uid 900 --home-dir /var/lib/rondo --shell /usr/sbin/nologin rondo
RUN --mount=type=bind,target=/packages \
    apt-get update \
    && apt-get install -y --no-install-recommends /packages/rondo_*_all.deb \
    && rm -rf /var/lib/apt/lists/*

# Takes about two minutes. A builder with too little memory says so, and the image works untrained.
RUN rondo prepare || true

# a container with another user id has the group 0
RUN chgrp 0 /var/lib/rondo && chmod g=u /var/lib/rondo

USER 900
VOLUME /var/lib/rondo
WORKDIR /var/lib/rondo
# clients, other nodes, Sentinel, metrics
EXPOSE 6379 16379 26379 36379 9121
ENTRYPOINT ["rondo"]
CMD ["server", "--dir", "/var/lib/rondo"]
