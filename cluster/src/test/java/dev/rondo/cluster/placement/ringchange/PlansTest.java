package dev.rondo.cluster.placement.ringchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Views;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ring of a join is computed apart from the thread that sends heartbeats. */
final class PlansTest {
  private static final NodeId SELF = new NodeId(1);
  private static final RingNode FRESH = new RingNode(new NodeId(2), 1, "", "");
  private static final Ring FIRST =
      new TokenAllocator(SELF).create(List.of(new RingNode(SELF, 1, "", "")), 1);

  private final RingHolder rings = new RingHolder(SELF, new KeptInMemory(), Runnable::run);
  private final List<Runnable> tasks = new ArrayList<>();

  @SuppressWarnings("unchecked") // only execute is called
  private final Store store =
      TestPeers.proxy(
          Store.class,
          (_, _, arguments) ->
              tasks.add(() ->
                  ((Completion<Ring>) arguments[1])
                      .success(((Supplier<Ring>) arguments[0]).get())));

  private final Plans plans = new Plans(SELF, rings, store);

  @BeforeEach
  void beginJoin() {
    rings.propose(FIRST);
    tick();
  }

  private void tick() {
    plans.join(Views.allLive(2), List.of(FRESH));
  }

  @Test
  void ticksGoOnWhileOneRingIsComputed() {
    tick();
    assertThat(rings.topology().plan()).isNull();
    assertThat(tasks).hasSize(1);

    tasks.removeFirst().run();

    assertThat(rings.topology().plan().other().contains(FRESH.id())).isTrue();
  }

  @Test
  void ringOfAnOutdatedTopologyIsComputedAgain() {
    rings.propose(rings.topology().with(FIRST.identity(), SELF));
    tasks.removeFirst().run();
    assertThat(rings.topology().plan()).isNull();

    tick();
    tasks.removeFirst().run();

    assertThat(rings.topology().plan()).isNotNull();
  }
}
