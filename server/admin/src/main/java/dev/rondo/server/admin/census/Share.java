package dev.rondo.server.admin.census;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.server.admin.doctor.Layout;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * A node's share of a census. Each slot of the ring in use is counted by its first replica that is
 * up, so no key counts twice, and the copies that a ring change leaves behind do not count.
 *
 * @param counted the slots that the node counts
 * @param stored all slots of which it is a replica
 */
record Share(BitSet counted, BitSet stored) {
  private static final int SLOTS_OF_BLOCK = 32;

  /** Consecutive slots, including the last one. */
  record Block(int first, int last) {}

  static Share of(Layout layout) {
    Map<NodeId, Layout.State> able =
        layout.nodes().stream()
            .filter(node -> node.canBeAsked() && node.isUpgraded())
            .collect(Collectors.toMap(Layout.Node::id, Layout.Node::state));
    Share share = new Share(new BitSet(), new BitSet());
    for (SlotRange range : layout.ranges()) {
      boolean counts =
          range.replicas().stream()
              .filter(able::containsKey)
              .min(Comparator.comparing(node -> able.get(node) != Layout.State.UP))
              .filter(layout.self()::equals)
              .isPresent();
      share.counted.set(range.first(), range.last() + 1, counts);
      share.stored.set(range.first(), range.last() + 1, range.replicas().contains(layout.self()));
    }
    return share;
  }

  /** The counted slots. Their order is random, so that a count in progress is a fair sample. */
  List<Block> blocks() {
    List<Block> blocks = new ArrayList<>();
    for (int first = counted.nextSetBit(0); first >= 0; ) {
      int end = Math.min(counted.nextClearBit(first), first + SLOTS_OF_BLOCK);
      blocks.add(new Block(first, end - 1));
      first = counted.nextSetBit(end);
    }
    Collections.shuffle(blocks, new SplittableRandom(0));
    return blocks;
  }
}
