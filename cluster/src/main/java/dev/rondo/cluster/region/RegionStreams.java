package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.coordinator.Exports;
import dev.rondo.cluster.hintedhandoff.HintDelivery;
import dev.rondo.cluster.hintedhandoff.HintDelivery.Outcome;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.replica.ContestedKeys;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.BatchCodec;
import dev.rondo.cluster.replication.Outgoing;
import dev.rondo.cluster.replication.RecordRun;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.ReplicaQueues;
import dev.rondo.cluster.replication.ReplicaQueues.Shipment;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.cluster.replication.WriteService;
import dev.rondo.cluster.replication.Written;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.ReadMessages;
import dev.rondo.cluster.transport.RegionMessages;
import dev.rondo.cluster.transport.WriteMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends records to the leaseholders of regions, which pass them on to their replicas. So a write
 * crosses the WAN once for each region. Batches do not wait for each other's replies. What does not
 * arrive becomes a hint for the whole region, and takes the same way later. Thread-safe.
 */
public final class RegionStreams implements HintDelivery.RegionTargets {
  /** No client waits, and a record that is given up has to cross the WAN again. */
  private static final long TIMEOUT_MILLIS = 10_000;

  private static final long RETRY_MILLIS = 20;

  private final RegionState state;
  private final HintStore hints;
  private final ContestedKeys contested;
  private final Timers timers;
  private final Iterations iterations;
  private final WriteService.Importer here;
  private final ReplicaQueues queues;
  private final Map<Integer, Backlog> backlogs = new ConcurrentHashMap<>();

  /** Those that leave with the next task of an event loop. */
  @GuardedBy("this")
  private List<Shipment> waiting = new ArrayList<>();

  private record Export(RecordRun records, Consumer<Written> result) implements Outgoing {
    @Override
    public void answered(NodeId node, Written written) {
      result.accept(written);
    }

    @Override
    public List<Export> split() {
      return List.of(this);
    }
  }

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
    this.iterations = iterations;
    this.here = here;
    Requests imports = requests.in(RegionStreams::enveloped);
    this.queues =
        new ReplicaQueues(
            state,
            imports,
            timers,
            iterations,
            new ReplicaClient(state, local, imports, timers),
            Integer.MAX_VALUE);
  }

  /** A delta that does not fit leads to a read of the receiver's version. */
  private static Message.Request enveloped(Message.Request request) {
    return request instanceof ReadMessages.Read
        ? new RegionMessages.InRegion(request)
        : new RegionMessages.Import(request);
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
        AllOf.each(
            state.regions().others(),
            (region, ended) ->
                stream(
                    region,
                    record,
                    outcome -> {
                      if (outcome != Outcome.ARRIVED) {
                        record
                            .rows()
                            .forEach(
                                row -> hints.add(region.hintTarget().actor(), row.key(), null));
                      }
                      ended.success(Done.DONE);
                    }),
            done);
      }
    };
  }

  /**
   * Takes writes at EACH_QUORUM to all regions, whose leaseholders may be outside their quorums.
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
            (region, ended) -> insist(region, record, deadlineNanos, ended),
            done);
      }
    };
  }

  private void insist(
      Region region, WriteRecord record, long deadlineNanos, Completion<Done> done) {
    Completion<Done> retrying =
        Completions.orElse(
            done,
            () -> {
              if (timers.deadlineIn(RETRY_MILLIS) - deadlineNanos < 0) {
                Region present = state.regions().find(each -> each.number() == region.number());
                timers.later(
                    RETRY_MILLIS,
                    () -> insist(present == null ? region : present, record, deadlineNanos, done));
              } else {
                done.failure(
                    ClusterException.timeout(
                        "a region did not confirm the write; it may have been applied"));
              }
            });
    NodeId holder = leaseholder(region, record);
    if (holder == null) {
      done.success(Done.DONE); // only fallback nodes can meet the level, and they promise no read
    } else if (holder.equals(state.self())) {
      here.importRecord(record, retrying);
    } else {
      ship(
          holder,
          new BatchCodec.Item(WriteMessages.Write.WITHOUT_LEASE, record),
          deadlineNanos,
          Written.to(retrying));
    }
  }

  /** The node that should have a region's lease; null without a majority there. */
  private @Nullable NodeId leaseholder(Region region, WriteRecord record) {
    int slot = record.rows().get(0).key().slot();
    List<NodeId> replicas = region.replicas(slot);
    return state.hasMajority(replicas) ? state.preferred(slot, replicas) : null;
  }

  private void stream(Region region, WriteRecord record, Consumer<Outcome> ended) {
    NodeId holder = leaseholder(region, record);
    Backlog backlog = backlogOf(region);
    if (holder == null && backlog.trySkip(timers.monotonicMillis())) {
      ended.accept(Outcome.ARRIVED); // the region sees the gap, and fetches the row
      return;
    }
    Backlog.Sent sent =
        holder == null ? null : backlog.tryAdd(record.size(), timers.monotonicMillis());
    if (holder == null || sent == null) {
      ended.accept(Outcome.UNREACHED);
      return;
    }
    ship(
        holder,
        new BatchCodec.Item(WriteMessages.Write.NO_CLIENT, record),
        timers.deadlineIn(TIMEOUT_MILLIS),
        written -> {
          boolean isRefused =
              written == Written.FAILED
                  && state.isLive(holder)
                  && timers.monotonicMillis() - sent.millis < TIMEOUT_MILLIS / 2;
          ended.accept(
              written == Written.YES
                  ? Outcome.ARRIVED
                  : isRefused ? Outcome.REFUSED : Outcome.LATE);
          backlog.remove(sent);
        });
  }

  private Backlog backlogOf(Region region) {
    return backlogs.computeIfAbsent(
        region.number(), first -> new Backlog(timers.monotonicMillis()));
  }

  private void ship(
      NodeId holder, BatchCodec.Item item, long deadlineNanos, Consumer<Written> result) {
    Export export = new Export(new RecordRun(state.epoch(), deadlineNanos, item), result);
    boolean isFirst;
    synchronized (this) {
      isFirst = waiting.isEmpty();
      waiting.add(new Shipment(export, List.of(holder), 1));
    }
    if (isFirst) {
      iterations.execute(() -> queues.send(takeWaiting()));
    }
  }

  private synchronized List<Shipment> takeWaiting() {
    List<Shipment> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }

  /** The age of this node's oldest write that a region has not confirmed. */
  long backlogMillis(Region region) {
    return backlogOf(region)
        .ageMillis(() -> hints.count(region.hintTarget().actor()) > 0, timers.monotonicMillis());
  }

  /** How many writes have fallen out of the stream to a region since the start. */
  long dropped(Region region) {
    return hints.dropped(region.hintTarget().actor()) + backlogOf(region).skipped();
  }

  /** Called every 10 to 50 ms. */
  public void tick(long nowNanos) {
    queues.tick(nowNanos);
    contested.take().forEach(this::exportMerged);
    for (Region region : state.regions().others()) {
      backlogOf(region).noteLive(state.live(region.nodes()).size(), timers.monotonicMillis());
    }
  }

  /** Every replica merges the row, and only the leaseholder sends it. */
  private void exportMerged(Key key) {
    if (state.self().equals(state.preferred(key.slot(), state.replicas(key.slot())))) {
      state.regions().others().forEach(region -> hints.add(region.hintTarget().actor(), key, null));
    }
  }

  // Hints.

  @Override
  public List<NodeId> nodesOf(NodeId target) {
    Region region = regionOf(target);
    return region == null ? List.of() : region.nodes();
  }

  @Override
  public void deliver(NodeId target, KeyedRow row, Consumer<Outcome> ended) {
    Region region = regionOf(target);
    if (region == null) {
      ended.accept(Outcome.UNREACHED);
    } else {
      stream(region, WriteRecord.of(row), ended);
    }
  }

  private @Nullable Region regionOf(NodeId target) {
    return state.regions().find(region -> region.hintTarget().equals(target));
  }
}
