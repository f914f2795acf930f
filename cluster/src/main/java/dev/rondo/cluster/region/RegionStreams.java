package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.ContestedKeys;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.network.transport.RegionMessages.StreamState;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.repair.hintedhandoff.HintDelivery;
import dev.rondo.cluster.request.coordinator.Exports;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Decides which writes go to the leaseholders of which regions, and has a {@link RegionStream} for
 * each region. A leaseholder passes a write on to its replicas, so it crosses the WAN once for each
 * region. Thread-safe.
 */
public final class RegionStreams {
  private static final long RETRY_MILLIS = 20;

  /** A contested key that is written all the time crosses the WAN this often. */
  private static final long CONTESTED_MILLIS = 250;

  private final RegionState state;
  private final HintStore hints;
  private final ContestedKeys contested;
  private final Timers timers;
  private final RegionLink link;
  private final RegionStream.Dependencies ofStreams;

  /** By the numbers of their regions. */
  private final Map<Integer, RegionStream> streams = new ConcurrentHashMap<>();

  private volatile boolean mayDeliverHints;
  private volatile long contestedMillis;

  /** The oldest first. */
  @GuardedBy("this")
  private final Set<OpenWatch> watches = new LinkedHashSet<>();

  /**
   * @param here imports into this node's own region
   */
  public RegionStreams(
      RegionState state,
      Replica local,
      Requests requests,
      Timers timers,
      Iterations iterations,
      WriteService.Importer here,
      HintStore hints) {
    this.state = state;
    this.hints = hints;
    this.contested = local.merges().contested();
    this.timers = timers;
    this.link = new RegionLink(state, local, requests, timers, iterations, here);
    this.ofStreams = new RegionStream.Dependencies(state, local, timers, link);
    this.contestedMillis = timers.monotonicMillis();
  }

  /** Takes the writes of this region to the others. */
  public Exports ofRegion() {
    return new Exports() {
      @Override
      public Need needOf(Level level) {
        return Need.IN_BACKGROUND;
      }

      @Override
      public void send(WriteRecord record, long deadlineNanos, Completion<Done> done) {
        stream(state.regions().others(), record, false, timers.monotonicMillis(), done);
      }
    };
  }

  /**
   * Takes writes of the whole cluster to the regions, whose leaseholders may be outside their
   * quorums: those at EACH_QUORUM before the reply, and the others if a replica has missed them.
   */
  public Exports ofCluster() {
    return new Exports() {
      @Override
      public Need needOf(Level level) {
        return level == Level.Named.EACH_QUORUM && state.regions().exist()
            ? Need.BEFORE_REPLY
            : Need.NONE;
      }

      @Override
      public void send(WriteRecord record, long deadlineNanos, Completion<Done> done) {
        AllOf.each(
            state.regions().all(),
            (region, ended) -> sendUntilDeadline(region, record, deadlineNanos, ended),
            done);
      }

      @Override
      public @Nullable OpenWatch watch() {
        return watchesCluster() ? beginWatch() : null;
      }
    };
  }

  private boolean watchesCluster() {
    return state.regions().exist();
  }

  private synchronized OpenWatch beginWatch() {
    OpenWatch watch = new OpenWatch(timers.monotonicMillis());
    watches.add(watch);
    return watch;
  }

  private final class OpenWatch implements Exports.Watch {
    private final long beganMillis;
    private final AtomicInteger open = new AtomicInteger(1);

    OpenWatch(long beganMillis) {
      this.beganMillis = beganMillis;
    }

    @Override
    public OpenWatch another() {
      open.incrementAndGet();
      return this;
    }

    @Override
    public void missed(WriteRecord record, List<NodeId> replicas, Runnable done) {
      List<Region> regions =
          Lists.filter(
              state.regions().all(), region -> !Collections.disjoint(region.nodes(), replicas));
      stream(regions, record, true, beganMillis, Completions.always(done));
    }

    @Override
    public void end() {
      if (open.decrementAndGet() == 0) {
        synchronized (RegionStreams.this) {
          watches.remove(this);
        }
      }
    }
  }

  private void stream(
      List<Region> regions,
      WriteRecord record,
      boolean isOfCluster,
      long beganMillis,
      Completion<Done> done) {
    AllOf.each(
        record.rows().isEmpty() ? List.of() : regions,
        (region, ended) ->
            streamTo(region).add(record, isOfCluster, beganMillis, () -> ended.success(Done.DONE)),
        done);
  }

  private RegionStream streamTo(Region region) {
    RegionStream known = streams.get(region.number());
    return known != null
        ? known
        : streams.computeIfAbsent(region.number(), _ -> new RegionStream(ofStreams, region, hints));
  }

  private void sendUntilDeadline(
      Region region, WriteRecord record, long deadlineNanos, Completion<Done> done) {
    Completion<Done> retrying =
        Completions.orElse(
            done,
            () -> {
              Region present = state.regions().find(each -> each.number() == region.number());
              if (present == null) {
                done.success(Done.DONE); // the region has left the ring, or is the only one
              } else if (timers.deadlineIn(RETRY_MILLIS) - deadlineNanos < 0) {
                timers.later(
                    RETRY_MILLIS, () -> sendUntilDeadline(present, record, deadlineNanos, done));
              } else {
                done.failure(
                    ClusterException.timeout(
                        "a region did not confirm the write; it may have been applied"));
              }
            });
    NodeId holder = link.leaseholder(region, record.rows().getFirst().key().slot());
    if (holder == null) {
      // behind a partition, its leaseholder may serve without the write
      retrying.failure(ClusterException.unavailable("a region has no majority"));
    } else {
      link.ship(
          holder,
          new BatchCodec.Item(WriteMessages.Write.WITHOUT_LEASE, record),
          deadlineNanos,
          ReplicaAck.to(retrying));
    }
  }

  /**
   * The state of the stream that takes this node's writes of a scope to a region.
   *
   * @param run positive, and different for each start of this node
   */
  StreamState stateOf(@Nullable Region region, boolean isOfCluster, long run) {
    if (region == null || (isOfCluster && !watchesCluster())) {
      return new StreamState(run, false, Integer.MAX_VALUE); // there is no such stream yet
    }
    long now = timers.monotonicMillis();
    // in the order in which a write passes them
    long oldest = isOfCluster ? oldestWatchMillis() : Long.MAX_VALUE;
    RegionStream stream = streamTo(region);
    oldest = Math.min(oldest, stream.oldestMillis(isOfCluster));
    long dropped = stream.dropped(isOfCluster);
    return new StreamState(run + 1 + dropped, dropped > 0, now - Math.min(now, oldest));
  }

  private synchronized long oldestWatchMillis() {
    return watches.isEmpty() ? Long.MAX_VALUE : watches.iterator().next().beganMillis;
  }

  /** Sets whether the hints on this node's disk are known to be valid. */
  public void mayDeliverHints(boolean may) {
    mayDeliverHints = may;
  }

  /** Whether there are hints for a region that has one of some nodes. */
  public boolean keepsHintsForRegionOf(Collection<NodeId> nodes) {
    return state.regions().all().stream()
        .filter(region -> !Collections.disjoint(region.nodes(), nodes))
        .anyMatch(region -> hints.count(region.hintTarget().actor()) > 0);
  }

  /** Called every 10 to 50 ms. */
  public void tick(long nowNanos) {
    link.tick(nowNanos);
    state.regions().all().forEach(region -> streamTo(region).tick(region, mayDeliverHints));
    if (timers.monotonicMillis() - contestedMillis >= CONTESTED_MILLIS) {
      contestedMillis = timers.monotonicMillis();
      contested.take().forEach(this::exportMerged);
      forgetFormerRegions();
    }
  }

  /** Every replica merges the row, and only the leaseholder sends it. */
  private void exportMerged(Key key) {
    if (state.self().equals(state.preferred(key.slot(), state.replicas(key.slot())))) {
      state.regions().others().forEach(region -> streamTo(region).addKey(key));
    }
  }

  /** A closed stream stays, because a write may still add to it. */
  private void forgetFormerRegions() {
    Regions regions = state.regions();
    streams.forEach((number, stream) -> {
      if (regions.find(region -> region.number() == number) == null) {
        stream.close();
      }
    });
    for (long actor : hints.targets()) {
      NodeId target = new NodeId(actor);
      if (mayDeliverHints
          && HintDelivery.isRegion(target)
          && regions.find(region -> region.hintTarget().equals(target)) == null) {
        hints.removeAll(actor);
      }
    }
  }
}
