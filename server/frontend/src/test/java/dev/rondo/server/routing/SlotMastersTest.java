package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SlotMastersTest {
  private static final int NODES = 3;
  private static final int TICKS = 300;
  private static final List<NodeId> IDS =
      IntStream.rangeClosed(1, NODES).mapToObj(NodeId::new).toList();

  /** Nodes shed and regain their leases, and each learns of the others with its own delays. */
  @Test
  void aRedirectedClientIsNotRedirectedAgainAlthoughViewsDiffer() {
    SplittableRandom random = new SplittableRandom(1);
    List<FixedRing> views = new ArrayList<>();
    List<SlotMasters> masters = new ArrayList<>();
    int[][] delays = new int[NODES][];
    for (int node = 0; node < NODES; node++) {
      FixedRing view = new FixedRing(NODES);
      List<ClusterState> states = IDS.stream().map(view::join).toList();
      views.add(view);
      masters.add(new SlotMasters(states.get(node)));
      delays[node] = random.ints(NODES, 1, SlotMasters.STABLE_TICKS).toArray();
      delays[node][node] = 0;
    }
    boolean[][] isCold = new boolean[TICKS][NODES];
    int redirections = 0;
    for (int tick = 1; tick < TICKS; tick++) {
      for (int node = 0; node < NODES; node++) {
        isCold[tick][node] = isCold[tick - 1][node] ^ (random.nextInt(25) == 0);
      }
      for (int node = 0; node < NODES; node++) {
        views.get(node).cold.clear();
        for (int other = 0; other < NODES; other++) {
          if (isCold[Math.max(0, tick - delays[node][other])][other]) {
            views.get(node).cold.add(IDS.get(other));
          }
        }
        masters.get(node).tick();
      }
      redirections += checkRedirections(masters, tick);
    }
    assertThat(redirections).isGreaterThan(TICKS);
  }

  private static int checkRedirections(List<SlotMasters> masters, int tick) {
    int redirections = 0;
    for (int slot : List.of(0, 8000, 16_000)) {
      for (SlotMasters asked : masters) {
        NodeId target = asked.stableOther(slot);
        if (target != null) {
          redirections++;
          assertThat(masters.get(IDS.indexOf(target)).stableOther(slot))
              .as("slot %d at tick %d", slot, tick)
              .isNull();
        }
      }
    }
    return redirections;
  }
}
