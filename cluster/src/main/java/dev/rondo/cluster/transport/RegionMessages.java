package dev.rondo.cluster.transport;

import dev.rondo.cluster.transport.Message.Reply;
import dev.rondo.cluster.transport.Message.Request;
import java.util.List;

/** The messages of a cluster with several regions: {@code cluster/REGIONS.md}. */
public interface RegionMessages {
  /** A request inside another. The reply to the inner one answers both. */
  sealed interface Envelope extends Request {
    Request request();

    @Override
    default long id() {
      return request().id();
    }

    @Override
    default int parts() {
      return request().parts();
    }
  }

  /** A request that concerns the leases and replicas of the receiver's region alone. */
  record InRegion(Request request) implements Envelope {
    static final Kind<InRegion, MessageReader> KIND =
        new Kind<>(
            90,
            MessageCodec::writeEnveloped,
            in -> new InRegion(MessageCodec.readEnveloped(in, InRegion.CONTENTS)));

    private static final List<Kind<? extends Request, MessageReader>> CONTENTS =
        List.of(
            ReadMessages.Read.KIND,
            ReadMessages.ReadConfirmed.KIND,
            ReadMessages.ReadChanges.KIND,
            ReadMessages.ReadRanges.KIND,
            WriteMessages.Write.KIND,
            WriteMessages.Write.OF_CLIENT,
            WriteMessages.Batch.KIND,
            LeaseMessages.LeaseRequest.KIND,
            LeaseMessages.AskOpenWrites.KIND,
            RepairMessages.Hashes.KIND,
            RepairMessages.Versions.KIND);
  }

  /** Writes for a region's leaseholder, which answers when a majority of its region has them. */
  record Import(Request request) implements Envelope {
    static final Kind<Import, MessageReader> KIND =
        new Kind<>(
            91,
            MessageCodec::writeEnveloped,
            in ->
                new Import(
                    MessageCodec.readEnveloped(
                        in,
                        List.of(
                            WriteMessages.Write.KIND,
                            WriteMessages.Write.OF_CLIENT,
                            WriteMessages.Batch.KIND))));
  }

  /** Asks a member for its {@link Progress}. */
  record AskProgress(long id) implements Request {
    static final Kind<AskProgress, MessageReader> KIND =
        new Kind<>(92, (m, out) -> out.varint(m.id), in -> new AskProgress(in.varint()));
  }

  /**
   * How far a member has sent its writes to the asking node's region, and received those of others.
   *
   * @param stream changes when writes may be missing from what it sends: at its start, and when it
   *     drops a hint
   * @param backlogMillis the age of its oldest write that the region has not confirmed
   * @param isRecovering whether its copy does not count at the levels of the whole cluster
   * @param isServing whether its region has caught up since it started
   * @param lags of the other regions, as far as it knows them
   */
  record Progress(
      long id,
      long stream,
      long backlogMillis,
      boolean isRecovering,
      boolean isServing,
      List<Lag> lags)
      implements Reply {
    private static final int MAX_REGIONS = 128;

    static final Kind<Progress, MessageReader> KIND =
        new Kind<>(
            93,
            (m, out) ->
                out.varint(m.id)
                    .varint(m.stream)
                    .varint(m.backlogMillis)
                    .flag(m.isRecovering)
                    .flag(m.isServing)
                    .list(m.lags, lag -> out.varint(lag.region).varint(lag.millis)),
            in ->
                new Progress(
                    in.varint(),
                    in.varint(),
                    in.counter(),
                    in.flag(),
                    in.flag(),
                    in.list(2, Progress.MAX_REGIONS, () -> new Lag(in.integer(), in.counter()))));
  }

  /** A node has all writes of a region that are older than this. */
  record Lag(int region, long millis) {}
}
