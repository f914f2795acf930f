package dev.rondo.cluster.network.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.Message.Timed;
import java.util.ArrayList;
import java.util.List;

/** The messages that carry commands to another node. */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public interface ForwardMessages {
  /**
   * Runs clients' commands on another node; they start in their order.
   *
   * @param commands as the server module encodes them
   */
  record ForwardBatch(long id, long sentMillis, int timeoutMillis, List<byte[]> commands)
      implements Timed {
    static final Kind<ForwardBatch, MessageReader> KIND =
        new Kind<>(
            18,
            ForwardBatch::write,
            in -> new ForwardBatch(in.varint(), in.varint(), in.integer(), in.list(in::part)));

    public ForwardBatch {
      if (timeoutMillis < 0) {
        throw new IllegalArgumentException("negative timeout: " + timeoutMillis);
      }
    }

    private void write(FieldWriter out) {
      out.varint(id).varint(sentMillis).varint(timeoutMillis).varint(commands.size());
      for (int i = 0; i < commands.size(); i++) {
        out.varint(commands.get(i).length);
      }
      out.tail(commands);
    }

    @Override
    public int parts() {
      return commands.size();
    }

    @Override
    public ForwardBatch sentAt(long millis) {
      return new ForwardBatch(id, millis, timeoutMillis, commands);
    }

    /** Returns this batch with its timeout reduced by the time that it has spent in transit. */
    public ForwardBatch lateBy(int millis) {
      return new ForwardBatch(id, sentMillis, timeoutMillis - millis, commands);
    }
  }

  /**
   * Answers some commands of a {@link ForwardBatch}.
   *
   * @param replies the id of each is the index of its command
   */
  record ForwardBatchReply(long id, List<ForwardReply> replies, boolean needsCommit)
      implements Reply {
    static final Kind<ForwardBatchReply, MessageReader> KIND =
        new Kind<>(
            19,
            ForwardBatchReply::write,
            in ->
                new ForwardBatchReply(
                    in.varint(),
                    in.list(() -> new ForwardReply(in.integer(), in.status(), in.part()))));

    public ForwardBatchReply(long id, List<ForwardReply> replies) {
      this(id, replies, true);
    }

    private void write(FieldWriter out) {
      List<byte[]> tail = new ArrayList<>(replies.size());
      out.varint(id).varint(replies.size());
      for (ForwardReply each : replies) {
        out.varint(each.id).constant(each.status).varint(each.reply.length);
        tail.add(each.reply);
      }
      out.tail(tail);
    }

    @Override
    public int parts() {
      return replies.size();
    }
  }

  /**
   * Asks the sender of a {@link ForwardBatch} for more time in which its writes may take effect.
   */
  record ForwardRenewal(long id, long batchId) implements Message.Request {
    static final Kind<ForwardRenewal, MessageReader> KIND =
        new Kind<>(
            50,
            (m, out) -> out.varint(m.id).varint(m.batchId),
            in -> new ForwardRenewal(in.varint(), in.varint()));
  }

  /**
   * Answers a {@link ForwardRenewal}.
   *
   * @param grantedMillis counted from the request; 0 if the sender has given up
   */
  record ForwardRenewalReply(long id, int grantedMillis) implements Reply {
    static final Kind<ForwardRenewalReply, MessageReader> KIND =
        new Kind<>(
            51,
            (m, out) -> out.varint(m.id).varint(m.grantedMillis),
            in -> new ForwardRenewalReply(in.varint(), in.integer()));
  }

  /**
   * The reply to one forwarded command; as a message, to all commands of its request.
   *
   * @param status OK, or why the command was not run
   * @param reply the reply, as the server module encodes it; unless it is OK, the reason in UTF-8,
   *     or nothing
   */
  record ForwardReply(long id, Status status, byte[] reply) implements Reply {
    static final Kind<ForwardReply, MessageReader> KIND =
        new Kind<>(
            7,
            (m, out) -> out.varint(m.id).constant(m.status).tail(m.reply),
            in -> new ForwardReply(in.varint(), in.status(), in.tail()));

    /** Reasons are truncated to this length; they are only for logs and error texts. */
    private static final int MAX_REASON_CHARACTERS = 1_000;

    /** The reply to a command that was not run, or failed. */
    public static ForwardReply refusal(long id, Status status, String reason) {
      String shown = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARACTERS));
      return new ForwardReply(id, status, shown.getBytes(UTF_8));
    }

    /** Why the command was not run; empty without a reason. */
    public String reason() {
      return new String(reply, UTF_8);
    }
  }
}
