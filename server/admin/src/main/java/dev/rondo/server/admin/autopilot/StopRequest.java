package dev.rondo.server.admin.autopilot;

import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import dev.rondo.server.admin.doctor.Survey;
import dev.rondo.server.admin.doctor.Verdict;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a node that was asked to stop does so. If its pod is removed permanently, it first
 * leaves the ring. For one thread.
 *
 * <p>If Kubernetes does not answer, it infers the reason from the other pods that terminate. In
 * doubt it leaves: a needless decommission only moves data, but a missed one can cost the quorum.
 */
public final class StopRequest {
  private static final Logger LOG = LoggerFactory.getLogger(StopRequest.class);
  private static final int STEP_MILLIS = 1000;
  private static final int UNKNOWN = Integer.MAX_VALUE;

  /** The failed questions after which all pods that terminate together have their signal. */
  static final int PATIENCE = 10;

  private final Supplier<Survey> surveys;
  private final AtomicBoolean isAboutToStop;
  private final Runnable leave;
  private final @Nullable Pods pods;
  private final int replicas;

  /** The last answer of Kubernetes. It stays valid if the token expires during the wait. */
  private int wantedPods = UNKNOWN;

  private int failuresInARow;
  private boolean isDenied;

  /**
   * @param surveys each has only answers to questions that were sent during its call
   * @param isAboutToStop while it is set, the doctors of other nodes do not count this node
   * @param leave begins this node's leave; may throw {@link PlanRefusedException}
   * @param pods null outside Kubernetes
   * @param replicas the copies of each key, and so the fewest nodes of a ring
   */
  public StopRequest(
      Supplier<Survey> surveys,
      AtomicBoolean isAboutToStop,
      Runnable leave,
      @Nullable Pods pods,
      int replicas) {
    this.surveys = surveys;
    this.isAboutToStop = isAboutToStop;
    this.leave = leave;
    this.pods = pods;
    this.replicas = replicas;
  }

  /**
   * Takes steps until the node may stop, or the time is over.
   *
   * @param autopilot its termination ends the wait, because the node is stopping anyway
   * @param report notified once of each obstacle
   */
  public void await(long limitNanos, ExecutorService autopilot, Consumer<String> report)
      throws InterruptedException {
    RandomGenerator random = new SecureRandom();
    Set<String> reported = new HashSet<>();
    long begunNanos = System.nanoTime();
    for (long waited = 0; waited < limitNanos; waited = System.nanoTime() - begunNanos) {
      Optional<String> obstacle = obstacle(waited > limitNanos / 2);
      // the figures of a refusal change with every write
      obstacle.filter(text -> reported.add(text.replaceAll("\\d", ""))).ifPresent(report);
      // a random time, so that two nodes do not keep giving way to each other
      if (obstacle.isEmpty()
          || autopilot.awaitTermination(
              STEP_MILLIS / 2 + random.nextLong(STEP_MILLIS), TimeUnit.MILLISECONDS)) {
        return;
      }
    }
  }

  /**
   * Takes the next step. Returns why the node has to wait; empty if it has to stop at once.
   *
   * @param isLate whether too little time is left to begin a leave
   */
  public Optional<String> obstacle(boolean isLate) {
    Survey survey = surveys.get();
    Layout layout = survey.layout();
    if (pods != null) {
      askForPods(pods);
      if (wantedPods == 0 || seemsUninstalled(survey)) {
        return Optional.empty();
      }
      int own = pods.numberOf(layout.own().name());
      if (own >= replicas && layout.isPlaced(layout.self())) {
        if (wantedPods == UNKNOWN && failuresInARow < PATIENCE) {
          return Optional.of("Kubernetes does not say whether its pod is removed.");
        } else if (wantedPods == UNKNOWN ? mayBeRemoved(survey, pods, own) : own >= wantedPods) {
          return Optional.of(leaveInTurn(layout, pods, own, isLate));
        }
      }
    }
    Optional<String> obstacle = obstacleIn(survey);
    if (obstacle.isEmpty()) {
      // Announce, then look: of two nodes that do so at once, at least one sees the other.
      isAboutToStop.set(true);
      obstacle = obstacleIn(surveys.get());
      isAboutToStop.set(obstacle.isEmpty());
    }
    return obstacle;
  }

  private void askForPods(Pods set) {
    try {
      wantedPods = set.wanted();
      failuresInARow = 0;
    } catch (IOException e) {
      isDenied = e instanceof Pods.DeniedException;
      if (failuresInARow++ == 0) {
        LOG.warn("the number of pods is unknown: {}", e.toString());
      }
    }
  }

  /** Uninstalling deletes the account, and terminates all pods. A denial alone proves nothing. */
  private boolean seemsUninstalled(Survey survey) {
    return isDenied
        && failuresInARow >= PATIENCE
        && survey.layout().ringNodes().stream()
            .filter(Node::canBeAsked)
            .allMatch(node -> isTerminating(survey, node));
  }

  /** Scaling down removes the highest numbers, so a higher pod that stays proves a restart. */
  private static boolean mayBeRemoved(Survey survey, Pods set, int own) {
    return survey.layout().ringNodes().stream()
        .filter(node -> set.numberOf(node.name()) > own && survey.facts().containsKey(node.id()))
        .allMatch(node -> isTerminating(survey, node));
  }

  private static boolean isTerminating(Survey survey, Node node) {
    Facts facts = survey.facts().get(node.id());
    return facts != null && facts.pod() != null && facts.pod().isTerminating();
  }

  /** The highest number leaves first, so no two nodes begin a plan at once. */
  private String leaveInTurn(Layout layout, Pods set, int own, boolean isLate) {
    Layout.Change change = layout.change();
    boolean isMoving = change != null && change.subjects().contains(layout.self());
    if (isLate && !isMoving && keepPod(set, own)) {
      return "It could not leave the ring in time, so it keeps its pod.";
    }
    if (change == null
        && layout.ringNodes().stream().allMatch(node -> set.numberOf(node.name()) <= own)) {
      try {
        leave.run();
      } catch (PlanRefusedException refused) {
        // while all nodes are up, waiting would not help
        boolean isKept = layout.isStable() && keepPod(set, own);
        return "It cannot leave the ring%s: %s."
            .formatted(isKept ? ", so it keeps its pod" : "", refused.getMessage());
      }
    }
    return "Its pod %s removed, so its data moves to the others first."
        .formatted(wantedPods == UNKNOWN ? "may be" : "is");
  }

  /** Turns the stops of this pod and the lower ones into restarts; returns whether it could. */
  private boolean keepPod(Pods set, int own) {
    if (failuresInARow > 0) {
      return false;
    }
    try {
      set.scale(wantedPods, own + 1);
      return true;
    } catch (IOException e) {
      LOG.warn("the number of pods cannot be raised: {}", e.toString());
      return false;
    }
  }

  private static Optional<String> obstacleIn(Survey survey) {
    Layout layout = survey.layout();
    if (!layout.isPlaced(layout.self())) {
      // otherwise the others would take a node that has left for one that is down
      return layout.own().state() == State.UP
          ? Optional.of("It answers its last requests.")
          : Optional.empty();
    }
    List<Node> others =
        layout.ringNodes().stream().filter(node -> !node.id().equals(layout.self())).toList();
    boolean cannotImprove = layout.change() == null && others.stream().allMatch(survey::isSound);
    if (cannotImprove || others.stream().noneMatch(Node::canBeAsked)) {
      return Optional.empty();
    }
    Verdict verdict = Verdict.of(survey);
    return verdict.nodes().stream()
        .filter(node -> node.id().equals(verdict.self()) && !node.mayStop())
        .map(Verdict.OfNode::reason)
        .findFirst();
  }
}
