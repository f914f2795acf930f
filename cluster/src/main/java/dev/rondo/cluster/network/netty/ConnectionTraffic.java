package dev.rondo.cluster.network.netty;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the traffic of one class of connections, with all peers and in both directions, without
 * handshakes. Thread-safe.
 */
final class ConnectionTraffic {
  final LongAdder sentMessages = new LongAdder();
  final LongAdder sentBytes = new LongAdder();
  final LongAdder receivedMessages = new LongAdder();
  final LongAdder receivedBytes = new LongAdder();
  final LongAdder droppedMessages = new LongAdder();
  final LongAdder connections = new LongAdder();
  final LongAdder reconnections = new LongAdder();
}
