package dev.rondo.server.admin.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.Layouts;
import dev.rondo.server.admin.doctor.Survey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutopilotTest {
  private final List<String> done = new ArrayList<>();
  private final AtomicBoolean isAboutToStop = new AtomicBoolean();
  private final Map<NodeId, Facts> facts = new HashMap<>();
  private Runnable leave = () -> done.add("leave");

  /** Kubernetes is silent with -1, and denies access with -2. */
  private int wantedPods = 3;

  private final Pods pods =
      new Pods() {
        @Override
        public int wanted() throws IOException {
          if (wantedPods < 0) {
            throw wantedPods == -1 ? new IOException("no answer") : new DeniedException("401");
          }
          return wantedPods;
        }

        @Override
        public void scale(int expected, int wanted) {
          assertThat(expected).isEqualTo(wantedPods);
          wantedPods = wanted;
        }

        @Override
        public int numberOf(String name) {
          return Integer.parseInt(name.substring("rondo-".length()));
        }
      };

  private static void repeat(int times, Consumer<Layout> tick, int self, String nodes) {
    Collections.nCopies(times, Layouts.of(self, nodes)).forEach(tick);
  }

  private StopRequest stop(Supplier<Layout> layouts) {
    return new StopRequest(
        () -> new Survey(layouts.get(), facts, Set.of(), 0, null), isAboutToStop, leave, pods, 3);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 0u 1d 2u 1j, replace 2 4",
    "3, 0u 1d 2u 1j, ''",
    "1, 0u 1d 2u 3j, ''",
    "1, 0u 1u 2u 1j, ''",
    "1, 0u 0d 0u 0j, ''",
    "1, 0u 1u 2u 3x 3j, forget 4"
  })
  void keeperReplacesALostNodeByItsOnlyNamesake(int self, String nodes, String expected) {
    Replacements replacements =
        new Replacements(
            (lost, fresh) -> done.add("replace " + lost.actor() + " " + fresh.actor()),
            lost -> done.add("forget " + lost.actor()));
    repeat(Replacements.PATIENCE - 1, replacements::tick, self, nodes);
    assertThat(done).isEmpty();
    repeat(1, replacements::tick, self, nodes);
    assertThat(String.join(";", done)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a restart, 3, 1, 0u 1u 2u, stops",
    "another is down, 3, 1, 0u 1d 2u, waits",
    "another catches up, 3, 1, 0u 1c 2u, waits",
    "another is empty, 3, 1, 0u 1d 2u 1j, waits",
    "the empty one, 3, 4, 0u 1d 2u 1j, stops",
    "the last one, 3, 1, 0u 1d 2d, stops",
    "no node is ever spare, 2, 1, 0u 1u, stops",
    "uninstalled, 0, 1, 0u 1d 2u, stops",
    "removed, 3, 5, 0u 1u 2u 3u 4u, leaves",
    "removed next, 3, 4, 0u 1u 2u 3u 4u, waits",
    "the ring cannot shrink, 2, 3, 0u 1u 2u, stops",
    "Kubernetes is silent, -1, 4, 0u 1u 2u 3u, waits"
  })
  void nodeStopsWhenTheClusterCanDoWithoutIt(
      String story, int wanted, int self, String nodes, String expected) {
    wantedPods = wanted;
    boolean stops = stop(() -> Layouts.of(self, nodes)).obstacle(false).isEmpty();
    assertThat(stops ? "stops" : done.isEmpty() ? "waits" : "leaves").as(story).isEqualTo(expected);
  }

  @Test
  void nodeGivesWayToOneThatAnnouncesItsStopAtTheSameTime() {
    assertThat(
            stop(() -> Layouts.of(1, isAboutToStop.get() ? "0u 1c 2u" : "0u 1u 2u"))
                .obstacle(false))
        .isPresent();
    assertThat(isAboutToStop).isFalse();
    assertThat(stop(() -> Layouts.of(1, "0u 1u 2u")).obstacle(false)).isEmpty();
    assertThat(isAboutToStop).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "3, 0u 1u 2u 3d 4d, 5, 3",
    "3, 0u 1d 2u, 3, 3",
    "1, 0u 1d 2d, 3, 3",
    "0, 0u 1d 2d, 0, 0"
  })
  void removedPodsComeBackToLeave(int wanted, String nodes, int raised, int lowered) {
    wantedPods = wanted;
    MissingPods missing = new MissingPods(pods, 3, done::add);
    repeat(2 * MissingPods.PATIENCE, missing::tick, 1, nodes);
    repeat(MissingPods.PATIENCE, missing::tick, 1, nodes.replace('d', 'c'));
    assertThat(wantedPods).isEqualTo(raised);
    repeat(MissingPods.PATIENCE, missing::tick, 1, nodes.replace('d', 'u'));
    assertThat(wantedPods).isEqualTo(lowered);
  }

  @Test
  void laterChoiceOfAnOperatorStays() {
    MissingPods missing = new MissingPods(pods, 3, done::add);
    repeat(MissingPods.PATIENCE, missing::tick, 1, "0u 1u 2u 3d");
    wantedPods = 6;
    repeat(MissingPods.PATIENCE, missing::tick, 1, "0u 1u 2u 3u");
    assertThat(wantedPods).isEqualTo(6);
  }

  @Test
  void nodeThatCannotLeaveInTimeKeepsItsPod() {
    assertThat(stop(() -> Layouts.of(5, "0u 1d 2u 3u 4u")).obstacle(true)).isPresent();
    assertThat(wantedPods).isEqualTo(5);
    assertThat(done).isEmpty();
  }

  @Test
  void nodeKeepsItsPodAtOnceIfTheOthersHaveNoRoom() {
    leave =
        () -> {
          throw new PlanRefusedException("not enough room");
        };
    StopRequest request = stop(() -> Layouts.of(4, "0u 1u 2u 3u"));
    assertThat(request.obstacle(false))
        .contains("It cannot leave the ring, so it keeps its pod: not enough room.");
    assertThat(wantedPods).isEqualTo(4);
    assertThat(request.obstacle(false)).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "scaled down without a token, -2, 5, 0u 1u 2u 3u 4u, 34, leaves",
    "scaled down without a route, -1, 5, 0u 1u 2u 3u 4u, 34, leaves",
    "removed next, -2, 4, 0u 1u 2u 3u 4u, 34, waits",
    "a higher pod stays, -2, 4, 0u 1u 2u 3u 4u, 3, stops",
    "the quorum needs it, -2, 1, 0u 1d 2u, 0, waits",
    "uninstalled, -2, 1, 0u 1d 2u, 02, stops",
    "all are deleted during an outage, -1, 1, 0u 1d 2u, 02, waits"
  })
  void withoutKubernetesTheTerminatingPodsDecide(
      String story, int wanted, int self, String nodes, String terminating, String expected) {
    wantedPods = wanted;
    Layout layout = Layouts.of(self, nodes);
    for (Layout.Node node : layout.nodes()) {
      boolean isTerminating = terminating.contains("" + pods.numberOf(node.name()));
      facts.put(node.id(), Layouts.facts("pod", new Facts.Pod(isTerminating, null)));
    }
    StopRequest request = stop(() -> layout);
    for (int i = 1; i < StopRequest.PATIENCE; i++) {
      assertThat(request.obstacle(false)).isPresent();
    }
    assertThat(done).isEmpty();
    boolean stops = request.obstacle(true).isEmpty();
    assertThat(stops ? "stops" : done.isEmpty() ? "waits" : "leaves").as(story).isEqualTo(expected);
  }

  @Test
  void onlyALastingFailureOfTheApiIsReported() {
    PodState pod = new PodState();
    wantedPods = -2;
    for (int i = 0; i < PodState.PATIENCE; i++) {
      assertThat(pod.facts().apiError()).isNull();
      pod.probe(pods);
    }
    assertThat(pod.facts().apiError()).isEqualTo("401");
    wantedPods = 3;
    pod.probe(pods);
    assertThat(pod.facts().apiError()).isNull();
  }
}
