package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.Message.Timed;
import org.jspecify.annotations.Nullable;

/** The messages that pass through a third node. */
public interface RelayMessages {
  /**
   * Carries a message through a third node, because the link between its ends has failed.
   *
   * @param id on the first hop that of the message, or {@link #NO_REQUEST}
   * @param from the node that made the message
   * @param to the node that it is for
   * @param connectionClass of both hops
   * @param message neither a reply nor a relay
   */
  record Relay(
      long id,
      NodeId from,
      NodeId to,
      ConnectionClass connectionClass,
      long sentMillis,
      int timeoutMillis,
      Message message)
      implements Timed {
    static final Kind<Relay, MessageReader> KIND =
        new Kind<>(
            80,
            (m, out) ->
                MessageCodec.write(
                    m.message,
                    out.varint(m.id)
                        .varint(m.from.actor())
                        .varint(m.to.actor())
                        .constant(m.connectionClass)
                        .varint(m.sentMillis)
                        .varint(m.timeoutMillis)),
            in ->
                new Relay(
                    in.varint(),
                    in.node(),
                    in.node(),
                    in.connectionClass(),
                    in.varint(),
                    in.integer(),
                    MessageCodec.readRelayed(in, false)));

    /** The id for a message that needs no reply. */
    public static final long NO_REQUEST = 0;

    @Override
    public Relay sentAt(long millis) {
      return new Relay(id, from, to, connectionClass, millis, timeoutMillis, message);
    }

    @Override
    public int parts() {
      return message instanceof Request request ? request.parts() : 1;
    }

    /** Returns a copy of this message with the id for the second hop. */
    public Relay withId(long newId) {
      return new Relay(newId, from, to, connectionClass, sentMillis, timeoutMillis, message);
    }
  }

  /**
   * The reply to a {@link Relay}.
   *
   * @param from the node that the message was for
   * @param status OK if that node received it, NOT_READY if it did not, FAILED if that is unknown
   * @param reply of that node; null if there is none
   */
  record RelayReply(long id, NodeId from, Status status, @Nullable Reply reply) implements Reply {
    static final Kind<RelayReply, MessageReader> KIND =
        new Kind<>(
            81,
            (m, out) -> {
              out.varint(m.id).varint(m.from.actor()).constant(m.status);
              if (m.reply != null) {
                MessageCodec.write(m.reply, out);
              }
            },
            in ->
                new RelayReply(
                    in.varint(),
                    in.node(),
                    in.status(),
                    in.hasMore() ? (Reply) MessageCodec.readRelayed(in, true) : null));

    @Override
    public int parts() {
      return reply == null ? ALL_PARTS : reply.parts();
    }
  }
}
