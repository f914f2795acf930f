package dev.rondo.server.node;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.doctor.Doctor;
import dev.rondo.server.admin.doctor.Histories;
import dev.rondo.server.admin.doctor.Inquiry;
import dev.rondo.server.admin.doctor.Topic;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.server.admin.status.ClusterView;
import dev.rondo.server.admin.status.LoadHistory;
import dev.rondo.server.admin.status.NodeActivity;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.support.json.JsonReader;
import dev.rondo.server.support.process.Threads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link Doctor} with this node and with the others. Thread-safe. */
final class NodeDoctor implements Inquiry {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDoctor.class);
  private static final int MAX_WAITING_QUESTIONS = 1024;

  private final NodeId self;
  private final ClusterView clusterView;
  private final LoadHistory history;
  private final NodeFacts facts;
  private final NodeActivity activity;
  private final Doctor doctor;
  private final Histories histories = new Histories(this);

  /** Of its own, so that neither a slow disk delays an event loop nor a SAVE an answer. */
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_WAITING_QUESTIONS),
          task -> new Thread(task, "rondo-doctor"));

  /**
   * @param address where this node accepts clients
   */
  NodeDoctor(
      NodeParts parts,
      Supplier<CommandTable> commands,
      Supplier<String> address,
      BooleanSupplier isStopping) {
    NodeBase base = parts.base();
    this.self = new NodeId(base.store().actor());
    this.clusterView = parts.others().clusterView();
    this.history = new LoadHistory(parts.metrics(), base.store(), parts.capacity(), base.clock());
    this.facts = new NodeFacts(parts, history, isStopping);
    this.activity =
        new NodeActivity(
            base.config(),
            base.clock(),
            base.store(),
            parts.metrics(),
            parts.bigKeys(),
            parts.clients().sessions(),
            commands);
    this.doctor =
        new Doctor(() -> clusterView.layout(address), facts, this, base.clock(), System::nanoTime);
    base.resources().add(thread, Threads::stop);
  }

  Doctor doctor() {
    return doctor;
  }

  Histories histories() {
    return histories;
  }

  /** To be called several times a second, on one thread. */
  void tick() {
    history.tick();
  }

  /** Asks all nodes; returns at once. */
  CompletableFuture<Verdict> verdict() {
    return doctor.refresh().thenApplyAsync(asked -> Verdict.of(doctor.survey()), thread);
  }

  /** This node's own answer; returns at once. */
  CompletableFuture<? extends Record> answer(Topic topic, List<String> arguments) {
    return switch (topic) {
      case FACTS -> later(facts);
      case HISTORY -> later(() -> history.after(Long.parseLong(arguments.get(0))));
      case KEYS -> later(activity::keys);
      case SLOW -> later(activity::slowCommands);
      case CLIENTS -> later(activity::clients);
      case KEY ->
          later(() -> Integer.parseInt(arguments.get(0)))
              .thenComposeAsync(database -> activity.copy(database, arguments.get(1)), thread);
    };
  }

  private <T> CompletableFuture<T> later(Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, thread);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(new CommandException("ERR the doctor is busy"));
    }
  }

  @Override
  public <T extends Record> CompletableFuture<Optional<T>> ask(
      NodeId node, Topic topic, List<String> arguments, Class<T> type) {
    CompletableFuture<T> answer;
    if (node.equals(self)) {
      answer = answer(topic, arguments).thenApply(type::cast);
    } else {
      CompletableFuture<String> json = new CompletableFuture<>();
      List<String> words = Stream.concat(Stream.of(topic.name()), arguments.stream()).toList();
      clusterView.ask(node, words, Completions.of(json::complete, json::completeExceptionally));
      answer = json.thenApplyAsync(text -> JsonReader.read(text, type), thread);
    }
    return answer
        .thenApply(Optional::of)
        .exceptionally(
            cause -> {
              LOG.debug("node {} gave no answer about {}", node, topic, cause);
              return Optional.empty();
            })
        .completeOnTimeout(Optional.empty(), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
