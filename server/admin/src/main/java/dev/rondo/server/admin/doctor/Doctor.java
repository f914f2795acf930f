package dev.rondo.server.admin.doctor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.doctor.Layout.Node;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts of all nodes. It asks only on demand, so an unobserved cluster does no work
 * for it. Callers share the questions: at most one is open to each node. Thread-safe.
 */
public final class Doctor {
  /** A caller that does not wait ignores older answers. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(5);

  /**
   * @param wasJoining when it was asked. Such a node reports that it does not serve, which is
   *     outdated once it has joined
   */
  private record Answer(Optional<Facts> facts, long receivedNanos, boolean wasJoining) {}

  private final Supplier<Layout> layouts;
  private final Supplier<Facts> own;
  private final Supplier<@Nullable List<Check>> setupFlaws;
  private final Inquiry inquiry;
  private final InstantSource clock;
  private final LongSupplier nanoClock;

  @GuardedBy("this")
  private final Map<NodeId, CompletableFuture<?>> questions = new HashMap<>();

  private final Map<NodeId, Answer> answers = new ConcurrentHashMap<>();

  /**
   * @param own the facts of this node; may wait for the disk
   */
  public Doctor(
      Supplier<Layout> layouts,
      Supplier<Facts> own,
      Supplier<@Nullable List<Check>> setupFlaws,
      Inquiry inquiry,
      InstantSource clock,
      LongSupplier nanoClock) {
    this.layouts = layouts;
    this.own = own;
    this.setupFlaws = setupFlaws;
    this.inquiry = inquiry;
    this.clock = clock;
    this.nanoClock = nanoClock;
  }

  /** The cluster as this node sees it now. */
  public Layout layout() {
    return layouts.get();
  }

  /**
   * Asks the other nodes for their facts. Returns at once.
   *
   * @return completes when all have answered or count as silent
   */
  public synchronized CompletableFuture<?> refresh() {
    Layout layout = layout();
    Set<NodeId> asked =
        layout.nodes().stream()
            .filter(node -> node.canBeAsked() && !node.id().equals(layout.self()))
            .map(Node::id)
            .collect(Collectors.toSet());
    questions.keySet().retainAll(asked);
    answers.keySet().retainAll(asked);
    Set<NodeId> joining = layout.ids(layout::isJoining);
    for (NodeId node : asked) {
      CompletableFuture<?> open = questions.get(node);
      if (open == null || open.isDone()) {
        questions.put(
            node,
            inquiry
                .ask(node, Topic.FACTS, List.of(), Facts.class)
                .thenAccept(facts ->
                    answers.put(
                        node, new Answer(facts, nanoClock.getAsLong(), joining.contains(node)))));
      }
    }
    return CompletableFuture.allOf(questions.values().toArray(CompletableFuture<?>[]::new));
  }

  /** The present layout and this node's facts, with the latest answers of the others. */
  public Survey survey() {
    Layout layout = layout();
    Map<NodeId, Facts> facts = new HashMap<>(Map.of(layout.self(), own.get()));
    Set<NodeId> silent = new HashSet<>();
    for (Node node : layout.nodes()) {
      Answer answer = answers.get(node.id());
      if (answer != null
          && node.canBeAsked()
          && (!answer.wasJoining() || layout.isJoining(node))
          && nanoClock.getAsLong() - answer.receivedNanos() < MAX_AGE_NANOS) {
        answer
            .facts()
            .ifPresentOrElse(its -> facts.put(node.id(), its), () -> silent.add(node.id()));
      }
    }
    return new Survey(layout, facts, silent, clock.millis(), setupFlaws.get());
  }
}
