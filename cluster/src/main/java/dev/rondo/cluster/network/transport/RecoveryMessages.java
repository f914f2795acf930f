package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.ReadMessages.Read;
import dev.rondo.cluster.network.transport.RepairMessages.Hashes;
import dev.rondo.cluster.network.transport.RepairMessages.Versions;
import java.util.List;

/** The messages that detect and recover a node that has lost writes. */
public interface RecoveryMessages {
  /** Tells a member a counter that the sender has on its disk, and that only grows. */
  record RollbackCounter(long id, long counter) implements Request {
    static final Kind<RollbackCounter, MessageReader> KIND =
        new Kind<>(
            60,
            (m, out) -> out.varint(m.id).varint(m.counter),
            in -> new RollbackCounter(in.varint(), in.counter()));
  }

  /**
   * The reply to a {@link RollbackCounter}.
   *
   * @param counter the highest that the receiver has ever got from the sender
   * @param wentBack whether the receiver recovers from an old copy of its directory
   * @param deliversHints whether it has hints for a live node other than the sender
   * @param settledUpTo the latest event up to which any of its slots is settled
   * @param flushedUpTo for each of its databases, the event up to which it was flushed
   */
  record RollbackCounterReply(
      long id,
      long counter,
      boolean wentBack,
      boolean deliversHints,
      long settledUpTo,
      List<Long> flushedUpTo)
      implements Reply {
    static final Kind<RollbackCounterReply, MessageReader> KIND =
        new Kind<>(
            61,
            RollbackCounterReply::write,
            in ->
                new RollbackCounterReply(
                    in.varint(),
                    in.counter(),
                    in.flag(),
                    in.flag(),
                    in.hybridTime(),
                    in.list(in::hybridTime)));

    private void write(FieldWriter out) {
      out.varint(id).varint(counter).flag(wentBack).flag(deliversHints).varint(settledUpTo);
      out.list(flushedUpTo, out::varint);
    }
  }

  /**
   * A request of a recovering node, which another recovering node answers, too.
   *
   * @param request a {@link Hashes}, {@link Versions} or {@link Read}; its reply answers this
   */
  record Recover(Request request) implements Request {
    static final Kind<Recover, MessageReader> KIND =
        new Kind<>(
            62, (m, out) -> MessageCodec.write(m.request, out.varint(m.id())), Recover::read);

    @Override
    public long id() {
      return request.id();
    }

    private static Recover read(MessageReader in) {
      return new Recover(
          MessageCodec.readEnveloped(in, List.of(Hashes.KIND, Versions.KIND, Read.KIND)));
    }
  }
}
