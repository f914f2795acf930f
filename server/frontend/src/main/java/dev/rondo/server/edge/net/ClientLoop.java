package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.CommitGate;

/** What the connections of an event loop share. */
record ClientLoop(
    int number, Lookahead lookahead, CommitGate gate, Coalescing coalescing, RequestWaits waits) {}
