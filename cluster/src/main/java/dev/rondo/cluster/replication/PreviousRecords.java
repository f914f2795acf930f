package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;

/**
 * Translates records for the nodes of protocol version 7, which know no batches. They exchange a
 * record of one row as a {@link Message.Write}, and any other as a {@link Message.WriteAll}.
 */
public final class PreviousRecords {
  private PreviousRecords() {}

  static Message.Request message(long id, long epoch, Destination to, WriteRecord record) {
    return new Message.WriteAll(id, epoch, to.lease(), record.encode());
  }

  /** Passes the record of such a node on as a batch of one. */
  public static void receive(
      WriteService service, NodeId from, Message.WriteAll write, ReplyTo replyTo) {
    service.write(
        from,
        new Message.Batch(
            write.id(), write.epoch(), 1, BatchCodec.of(write.lease(), write.changes())),
        reply ->
            replyTo.send(
                new Message.WriteReply(write.id(), ReplicaClient.statusesIn(reply, 1)[0])));
  }
}
