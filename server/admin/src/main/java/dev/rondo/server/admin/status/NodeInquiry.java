package dev.rondo.server.admin.status;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.admin.census.Census;
import dev.rondo.server.admin.doctor.Inquiry;
import dev.rondo.server.admin.doctor.Topic;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.json.JsonReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the doctor's questions about this node, and sends those about other nodes. Thread-safe.
 *
 * @param thread gathers and decodes the answers; it may wait for the disk
 */
public record NodeInquiry(
    NodeId self,
    ClusterView clusterView,
    NodeFacts facts,
    LoadHistory history,
    NodeActivity activity,
    Census census,
    Executor thread)
    implements Inquiry {

  private static final Logger LOG = LoggerFactory.getLogger(NodeInquiry.class);

  /** This node's own answer; returns at once. */
  public CompletableFuture<? extends Record> answer(Topic topic, List<String> arguments) {
    return switch (topic) {
      case FACTS -> later(facts);
      case HISTORY -> later(() -> history.after(Long.parseLong(arguments.get(0))));
      case KEYS -> later(activity::keys);
      case CENSUS -> census.result();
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
    } catch (RejectedExecutionException _) {
      return CompletableFuture.failedFuture(CommandException.refusal("ERR the doctor is busy"));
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
        .exceptionally(cause -> {
          LOG.debug("node {} gave no answer about {}", node, topic, cause);
          return Optional.empty();
        })
        .completeOnTimeout(Optional.empty(), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
