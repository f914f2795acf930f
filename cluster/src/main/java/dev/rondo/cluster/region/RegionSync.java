package dev.rondo.cluster.region;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Merges into this node's slots what some members of another region have, one member after the
 * other.
 */
record RegionSync(RegionProgress.Dependencies uses, Region region, Set<NodeId> members) {
  private static final int ATTEMPTS = 10;
  private static final long RETRY_MILLIS = 500;

  /**
   * @param done receives whether all slots were merged from all members
   */
  void run(Consumer<Boolean> done) {
    Loop.forEach(
        List.copyOf(members),
        1,
        (member, ended) -> sync(member, sharedWith(member), ATTEMPTS, ended),
        Completions.of(all -> done.accept(true), cause -> done.accept(false)));
  }

  private BitSet sharedWith(NodeId member) {
    RegionState state = uses.state();
    BitSet slots = new BitSet();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      slots.set(
          slot,
          state.replicas(slot).contains(state.self()) && region.replicas(slot).contains(member));
    }
    return slots;
  }

  private void sync(NodeId member, BitSet missing, int attempts, Completion<Done> done) {
    uses.sync()
        .forRegion(
            member,
            missing,
            uses.bandwidth(),
            result -> {
              missing.andNot(result.slots());
              missing.and(sharedWith(member)); // the ring may have changed
              if (missing.isEmpty()) {
                done.success(Done.DONE);
              } else if (attempts > 1 && uses.state().isLive(member)) {
                uses.timers().later(RETRY_MILLIS, () -> sync(member, missing, attempts - 1, done));
              } else {
                done.failure(ClusterException.unavailable("a region could not be compared"));
              }
            });
  }
}
