package dev.rondo.server.command.cluster;

import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import dev.rondo.server.command.replies.Reply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the encoded reply of CLUSTER SLOTS until the ring or a member changes: PHP's clients ask
 * for it on every web request. Thread-safe.
 */
final class SlotsReply {
  /** Clients of one kind get the same bytes. */
  private record Kind(boolean encrypted, RespVersion version) {}

  /** Everything that the reply depends on. */
  private record Source(List<SlotRange> ranges, List<KnownNode> nodes) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Encoded(Source source, byte[] bytes) {}

  private final Map<Kind, Encoded> latest = new ConcurrentHashMap<>();
  private final boolean listsReplicas;

  SlotsReply(boolean listsReplicas) {
    this.listsReplicas = listsReplicas;
  }

  /** The reply for a client. */
  Reply of(SlotMap map) {
    return map.hasOneMaster() // this reply is short, and differs between clients
        ? TopologyReplies.slots(map, listsReplicas)
        : out -> out.encoded(bytes(map, new Kind(map.isEncrypted(), out.version())));
  }

  private byte[] bytes(SlotMap map, Kind kind) {
    ClusterReport report = map.report();
    Source source =
        new Source(
            report.ranges(),
            report.nodes().stream()
                .map(node -> new KnownNode(node.member(), node.status(), null))
                .toList());
    Encoded known = latest.get(kind);
    if (known == null || !known.source().equals(source)) {
      known = new Encoded(source, encode(map, kind.version()));
      latest.put(kind, known);
    }
    return known.bytes();
  }

  private byte[] encode(SlotMap map, RespVersion version) {
    ReplyBuffer buffer = ReplyBuffer.pooled();
    try {
      TopologyReplies.slots(map, listsReplicas).writeTo(new ReplyWriter(buffer, version));
      return buffer.takeBytes();
    } finally {
      buffer.release();
    }
  }
}
