package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import java.util.List;

/**
 * The messages of FLUSHDB and FLUSHALL; see {@code cluster/FLUSH.md}. A {@link FlushState} answers
 * each request. A flush is named by its coordinator and a number.
 */
public interface FlushMessages {
  /** Makes the receiver pause new two-phase commits, and answer when the open ones have ended. */
  record DrainForFlush(long id, long flush) implements Request {
    static final Kind<DrainForFlush, MessageReader> KIND =
        new Kind<>(
            75,
            (m, out) -> out.varint(m.id).varint(m.flush),
            in -> new DrainForFlush(in.varint(), in.varint()));
  }

  /** Makes the receiver hold its clients' requests. */
  record HoldForFlush(long id, long flush) implements Request {
    static final Kind<HoldForFlush, MessageReader> KIND =
        new Kind<>(
            70,
            (m, out) -> out.varint(m.id).varint(m.flush),
            in -> new HoldForFlush(in.varint(), in.varint()));
  }

  /**
   * Flushes some databases, if the receiver still holds requests for this flush.
   *
   * @param time the flush time: no member has made a later version
   */
  record ApplyFlush(long id, long flush, long time, List<Integer> databases) implements Request {
    static final Kind<ApplyFlush, MessageReader> KIND =
        new Kind<>(
            71,
            (m, out) ->
                out.varint(m.id)
                    .varint(m.flush)
                    .varint(m.time)
                    .list(m.databases, each -> out.varint(each)),
            in ->
                new ApplyFlush(
                    in.varint(), in.varint(), in.hybridTime(), in.list(() -> in.below(256))));
  }

  /** Says that all members have applied a flush, or that none will. */
  record EndFlush(long id, long flush) implements Request {
    static final Kind<EndFlush, MessageReader> KIND =
        new Kind<>(
            72,
            (m, out) -> out.varint(m.id).varint(m.flush),
            in -> new EndFlush(in.varint(), in.varint()));
  }

  /** The question of a node that does not know the outcome of a flush. */
  record AskFlushState(long id) implements Request {
    static final Kind<AskFlushState, MessageReader> KIND =
        new Kind<>(73, (m, out) -> out.varint(m.id), in -> new AskFlushState(in.varint()));
  }

  /**
   * What a node knows of flushes.
   *
   * @param isHolding whether it may still apply a flush at a coordinator's request
   * @param openSince the hybrid time from which on it may lack a flush; 0 if it lacks none
   * @param hybridTime later than every version that it has made
   * @param flushTimes the flush time of each database; 0 for none
   */
  record FlushState(
      long id, boolean isHolding, long openSince, long hybridTime, List<Long> flushTimes)
      implements Reply {
    static final Kind<FlushState, MessageReader> KIND =
        new Kind<>(
            74,
            FlushState::write,
            in ->
                new FlushState(
                    in.varint(),
                    in.flag(),
                    in.hybridTime(),
                    in.hybridTime(),
                    in.list(in::hybridTime)));

    private void write(FieldWriter out) {
      out.varint(id).flag(isHolding).varint(openSince).varint(hybridTime);
      out.list(flushTimes, out::varint);
    }

    /** The flush time of a database; 0 for none. */
    public long flushTime(int database) {
      return database < flushTimes.size() ? flushTimes.get(database) : 0;
    }

    /**
     * Whether this node took part in a flush of a database at some time, and has not applied it.
     */
    public boolean lacks(int database, long time) {
      return openSince != 0
          && database < flushTimes.size()
          && time >= openSince
          && time > flushTime(database);
    }
  }
}
