package dev.rondo.server.admin.autopilot;

import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings back the pods that were removed before their nodes had left the ring, as by a reinstall
 * with fewer pods. When all are up, it removes them again, and so they leave. The live node with
 * the lowest number does that. If it restarts between, the pods stay. For one thread.
 */
public final class MissingPods {
  private static final Logger LOG = LoggerFactory.getLogger(MissingPods.class);

  /** The calls from one question to Kubernetes to the next, while a node is down. */
  static final int PATIENCE = 10;

  private final Pods pods;
  private final int replicas;
  private final Consumer<String> events;

  private int waited;

  // The numbers of pods before and after this node has added some; equal if it has not.
  private int asked;
  private int raised;

  /**
   * @param replicas the copies of each key, and so the fewest nodes of a ring
   */
  public MissingPods(Pods pods, int replicas, Consumer<String> events) {
    this.pods = pods;
    this.replicas = replicas;
    this.events = events;
  }

  /** To be called once a second. */
  public void tick(Layout layout) {
    int needed = 1 + numbers(layout, node -> node.state() == State.DOWN).max().orElse(-1);
    boolean leads =
        numbers(layout, Node::canBeAsked).min().orElse(-1) == pods.numberOf(layout.own().name());
    waited = (leads && needed > 0) || (raised > asked && layout.isStable()) ? waited + 1 : 0;
    if (waited < PATIENCE) {
      return;
    }
    waited = 0;
    try {
      if (needed > 0) {
        raise(needed);
      } else {
        lower();
      }
    } catch (IOException e) {
      LOG.warn("the number of pods cannot be checked or changed: {}", e.toString());
    }
  }

  private IntStream numbers(Layout layout, Predicate<Node> condition) {
    return layout.ringNodes().stream()
        .filter(condition)
        .mapToInt(node -> pods.numberOf(node.name()))
        .filter(number -> number >= 0);
  }

  private void raise(int needed) throws IOException {
    int wanted = pods.wanted();
    if (wanted > 0 && wanted < needed) {
      pods.scale(wanted, needed);
      asked = wanted == raised ? asked : Math.min(needed, Math.max(wanted, replicas));
      raised = needed;
      events.accept(
          "The pods were raised from %d to %d, because the ring needs their data."
              .formatted(wanted, needed));
    }
  }

  private void lower() throws IOException {
    if (pods.wanted() == raised) {
      pods.scale(raised, asked);
      events.accept("The pods were lowered from %d to %d again.".formatted(raised, asked));
    }
    raised = asked;
  }
}
