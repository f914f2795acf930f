package dev.rondo.cluster.node;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.forward.ForwardReceiver;
import dev.rondo.cluster.forward.MovedException;
import dev.rondo.cluster.forward.PeerForwarder;
import dev.rondo.cluster.forward.TooLongException;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Translation;
import dev.rondo.cluster.replication.BatchCodec;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.WriteService;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ForwardReply;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;

/**
 * Translates for the nodes of protocol version 7. They know no batches, so senders make batches of
 * one for them, which travel as a {@link Message.Forward} or a {@link Message.WriteAll}. They have
 * no status for a moved slot or a long reply, and follow no redirection.
 *
 * @param timeoutMillis the usual timeout of requests
 */
record PreviousRelease(ClusterState state, long timeoutMillis) implements Translation {
  @Override
  public Message.Request asSent(NodeId to, Message.Request request) {
    if (request instanceof Message.ForwardBatch batch
        && batch.parts() == 1
        && !state.isUpgraded(to)) {
      return new Message.Forward(
          batch.id(),
          state.epoch(),
          batch.sentMillis(),
          batch.timeoutMillis(),
          batch.commands().get(0));
    }
    if (request instanceof Message.Batch batch && batch.count() == 1 && !state.isUpgraded(to)) {
      BatchCodec.Item only = BatchCodec.decode(batch).get(0);
      return new Message.WriteAll(batch.id(), batch.epoch(), only.lease(), only.record().encode());
    }
    return request;
  }

  /** Any node sends the text instead of the status to one whose version it does not know yet. */
  @Override
  public Message.Reply asReceived(Message.Reply reply) {
    return reply instanceof ForwardReply one
            && one.status() == Status.NOT_READY
            && one.reason().equals(TooLongException.TEXT)
        ? ForwardReply.refusal(one.id(), Status.TOO_LONG, one.reason())
        : reply;
  }

  /** Merges the record of a node of version 7 as a batch of one. */
  static void write(WriteService service, NodeId from, Message.WriteAll write, ReplyTo replyTo) {
    service.write(
        from,
        new Message.Batch(
            write.id(), write.epoch(), 1, BatchCodec.of(write.lease(), write.changes())),
        reply ->
            replyTo.send(
                new Message.WriteReply(write.id(), ReplicaClient.statusesIn(reply, 1)[0])));
  }

  /** Runs the command of a node of version 7, or passes it on if its slot has moved. */
  void run(
      ForwardReceiver receiver,
      PeerForwarder forwarder,
      NodeId from,
      Message.Forward forward,
      ReplyTo replyTo) {
    receiver.runAlone(
        forward,
        replyTo,
        answer -> {
          Completion<byte[]> done =
              Completions.of(answer::success, cause -> answer.failure(asKnownTo(from, cause)));
          return Completions.orElseOn(
              MovedException.class,
              done,
              moved -> {
                int left = millisToPassOn(from, forward, receiver.lateMillis(forward));
                if (left > 0 && state.isLive(moved.coordinator())) {
                  forwarder.passOn(
                      moved.coordinator(), forward.command(), forward.sentMillis(), left, done);
                } else {
                  done.failure(moved);
                }
              });
        });
  }

  /** A node of version 7 knows a failure only by its kind and its text. */
  private Throwable asKnownTo(NodeId node, Throwable cause) {
    return !state.isUpgraded(node)
            && (cause instanceof MovedException || cause instanceof TooLongException)
        ? ClusterException.unavailable(String.valueOf(cause.getMessage()))
        : cause;
  }

  /**
   * The time that a command has left if this node passes it on to its coordinator; 0 if it is
   * refused instead.
   *
   * @param lateMillis how long ago it was sent
   */
  private int millisToPassOn(NodeId from, Message.Forward forward, long lateMillis) {
    // a member that is not known yet may be sending a claim, which must not be passed on
    if (state.isUpgraded(from) || state.addressOf(from) == null) {
      return 0;
    }
    // Each hop takes an eighth of the time, which ends loops. The rest is enough to wait for a
    // lease.
    int left = forward.timeoutMillis() - forward.timeoutMillis() / 8;
    // The sender may have repeated a late command, and a third node cannot measure that delay on a
    // new connection. If the sender still waits, it sends the command again.
    return left >= timeoutMillis * 2 / 3 && lateMillis < OtherAttempt.LATE_MILLIS ? left : 0;
  }
}
