package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;

/** The messages that compare the nodes' clocks. */
public interface ClockMessages {
  /** Asks a node for its time. */
  record Clock(long id) implements Request {
    static final Kind<Clock, MessageReader> KIND =
        new Kind<>(9, (m, out) -> out.varint(m.id), in -> new Clock(in.varint()));
  }

  /**
   * The reply to a {@link Clock}; times are milliseconds since 1970.
   *
   * @param machineMillis the time of the machine's wall clock
   * @param clockMillis the time that the node uses
   * @param agreed whether the nodes agreed on that time
   * @param hybridTime later than every write that the node knows of; 0 unless agreed
   */
  record ClockReply(long id, long machineMillis, long clockMillis, boolean agreed, long hybridTime)
      implements Reply {
    static final Kind<ClockReply, MessageReader> KIND =
        new Kind<>(
            10,
            (m, out) ->
                out.varint(m.id)
                    .varint(m.machineMillis)
                    .varint(m.clockMillis)
                    .flag(m.agreed)
                    .varint(m.hybridTime),
            in ->
                new ClockReply(in.varint(), in.millis(), in.millis(), in.flag(), in.hybridTime()));

    /** The latest time that a reply can contain, in the year 2248. */
    static final long MAX_MILLIS = (1L << 43) - 1;

    /** The nearest time that a reply can contain. */
    public static long bounded(long millis) {
      return Math.clamp(millis, 0, MAX_MILLIS);
    }
  }
}
