package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RegionMessages.CompareSlots;
import dev.rondo.cluster.network.transport.RegionMessages.ComparedSlots;
import dev.rondo.cluster.network.transport.RegionMessages.Doubt;
import dev.rondo.storage.bytes.SplitMix;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges into this region what some members have of some slots. The node that leads it asks the
 * leaseholder of each slot to do that ({@link RegionSync}), until all slots are done. Thread-safe.
 */
final class RegionComparison {
  private static final long TIMEOUT_MILLIS = 2000;

  /** The senders whose missing writes it fetches. */
  final List<Doubt> doubts;

  /** The members whose copies are merged, with those of this region. */
  final List<NodeId> sources;

  final long epoch;
  final long beganMillis;

  /** Whether the sources have a majority of each slot in this region. If not, it proves nothing. */
  final boolean isConclusive;

  private final RegionProgress.Dependencies uses;
  private final RegionState state;

  @GuardedBy("this")
  private final BitSet missing;

  RegionComparison(
      RegionProgress.Dependencies uses, List<Doubt> doubts, List<NodeId> sources, BitSet slots) {
    this.uses = uses;
    this.state = uses.state();
    this.doubts = doubts;
    this.sources = sources;
    this.epoch = state.epoch();
    this.beganMillis = uses.timers().monotonicMillis();
    this.isConclusive = slots.stream().allMatch(slot -> isMajority(sources, state.replicas(slot)));
    this.missing =
        slots.stream()
            .filter(slot -> workerOf(slot) != null)
            .collect(BitSet::new, BitSet::set, BitSet::or);
  }

  static boolean isMajority(List<NodeId> nodes, List<NodeId> replicas) {
    int count = 0;
    for (NodeId replica : replicas) {
      count += nodes.contains(replica) ? 1 : 0;
    }
    return 2 * count > replicas.size();
  }

  /** The leaseholder may have returned after the beginning, and so be no source. */
  private @Nullable NodeId workerOf(int slot) {
    NodeId coordinator = state.writeCoordinator(slot);
    return coordinator != null && (sources.contains(coordinator) || state.isCaughtUp(coordinator))
        ? coordinator
        : state.replicas(slot).stream().filter(sources::contains).findFirst().orElse(null);
  }

  synchronized boolean isDone() {
    return missing.isEmpty();
  }

  /** Asks the workers to go on; called several times a second. */
  void tick() {
    slotsByWorker().forEach(this::ask);
  }

  private synchronized Map<NodeId, BitSet> slotsByWorker() {
    Map<NodeId, BitSet> byWorker = new TreeMap<>();
    for (int slot = missing.nextSetBit(0); slot >= 0; slot = missing.nextSetBit(slot + 1)) {
      NodeId worker = workerOf(slot);
      if (worker != null) {
        byWorker.computeIfAbsent(worker, _ -> new BitSet()).set(slot);
      }
    }
    return byWorker;
  }

  private void ask(NodeId worker, BitSet slots) {
    long number = (SplitMix.mix(uses.run()) + beganMillis) >>> 1;
    LongFunction<Message.Request> request =
        id -> new CompareSlots(id, number, epoch, sources, slots.toByteArray());
    if (worker.equals(state.self())) {
      done(uses.sync().work(worker, (CompareSlots) request.apply(0)));
      return;
    }
    uses.requests()
        .send(
            worker,
            state.addressOf(worker),
            ConnectionClass.GOSSIP,
            uses.timers().deadlineIn(TIMEOUT_MILLIS),
            request,
            new ReplyCallback<>(
                ComparedSlots.class, reply -> done(BitSet.valueOf(reply.slots())), () -> {}));
  }

  private synchronized void done(BitSet slots) {
    missing.andNot(slots);
  }
}
