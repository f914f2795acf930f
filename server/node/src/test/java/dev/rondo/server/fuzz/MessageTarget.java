package dev.rondo.server.fuzz;

import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.metadata.LegacyFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** What one node sends to another: messages, and everything that is encoded inside them. */
final class MessageTarget implements FuzzTarget {
  private static final String MALFORMED = "MalformedMessageException";
  private static final String ILLEGAL = "IllegalArgumentException|" + MALFORMED;
  private static final String CORRUPT = "StoreException";

  static final List<Decoder> DECODERS =
      List.of(
          new Decoder("MessageCodec.read", ILLEGAL, MessageTarget::message),
          new Decoder(
              "WriteRecord.decode", ILLEGAL, bytes -> WriteRecord.decode(ByteBuffer.wrap(bytes))),
          Decoder.of("cluster.network.netty.Hello.decode", ILLEGAL),
          Decoder.of("cluster.placement.lease.SlotRuns.decode", ILLEGAL),
          Decoder.of("cluster.membership.gossip.PacketCodec.decode", "MalformedMessageException"),
          Decoder.of("cluster.ring.RingCodec.decode", ILLEGAL),
          Decoder.of("cluster.ring.TopologyCodec.decode", ILLEGAL),
          Decoder.of("cluster.request.transaction.LeaseholderCodec.decode", MALFORMED),
          Decoder.of(
              "cluster.request.transaction.LeaseholderCodec.decodeReply",
              MALFORMED + "|" + CORRUPT),
          Decoder.of(
              "cluster.request.transaction.TransactionRecord.decode", CORRUPT + "|" + ILLEGAL),
          Decoder.of("cluster.repair.antientropy.RowList.decode", CORRUPT),
          Decoder.of("cluster.data.replication.CloneOffer.decode", CORRUPT),
          Decoder.of("storage.entry.OfferCodec.decodeRowOrOffer", CORRUPT),
          Decoder.of("storage.entry.EntryDeltaCodec.decode", CORRUPT),
          Decoder.of("storage.entry.ElementRange.decode", CORRUPT),
          Decoder.of(
              "server.routing.peer.ForwardCodec.decode",
              MALFORMED,
              bytes -> new Object[] {bytes, RequestLimits.DEFAULT}),
          Decoder.of("server.routing.peer.ForwardCodec.guessKey", "none"),
          Decoder.of("server.routing.peer.ForwardReplyCodec.decodePart", MALFORMED),
          Decoder.of("server.routing.peer.ForwardReplyCodec.decodeTransaction", MALFORMED),
          Decoder.of("server.routing.peer.ForwardReplyCodec.decodeCounts", MALFORMED),
          Decoder.of(
              "server.routing.peer.ForwardReplyCodec.decodeChunk",
              MALFORMED,
              bytes -> new Object[] {0, bytes}),
          new Decoder("LegacyFormat.USERS", ILLEGAL, LegacyFormat.USERS::decode),
          new Decoder("LegacyFormat.FUNCTIONS", ILLEGAL, LegacyFormat.FUNCTIONS::decode),
          new Decoder(
              "LegacyFormat.LOGBOOK",
              ILLEGAL + "|NumberFormatException",
              LegacyFormat.LOGBOOK::decode),
          Decoder.of("server.metadata.MetadataCodec.decode", ILLEGAL));

  /** The length of the head in one byte, the head, and the tail. */
  private static void message(byte[] bytes) {
    if (bytes.length == 0) {
      return;
    }
    int tail = Math.min(bytes.length, 1 + Byte.toUnsignedInt(bytes[0]));
    Message message =
        MessageCodec.read(
            Arrays.copyOfRange(bytes, 1, tail),
            ByteBuffer.wrap(Arrays.copyOfRange(bytes, tail, bytes.length)));
    if (message instanceof WriteMessages.Batch batch) {
      BatchCodec.decode(batch);
    } else if (message instanceof WriteMessages.BatchReply reply) {
      BatchCodec.decode(reply, 3);
    }
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    return Decoder.seeds(DECODERS);
  }

  @Override
  public void run(byte[] input) {
    Decoder.run(DECODERS, input);
  }
}
