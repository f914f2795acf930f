package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.resp.InlineArguments;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.edge.net.PipelineOrder.Mode;
import dev.rondo.server.routing.Batches;
import dev.rondo.server.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When the commands of a connection to a cluster start, and which of them run together. */
final class LanesTest implements CommandRouting, Batching {
  private record Started(List<CheckedCommand> batch, IntConsumer requeue) {}

  private final CommandHarness node =
      CommandHarness.open(
          Stream.of(
                  new StringCommands(() -> 100).rows(),
                  new ListCommands().rows(),
                  new TransactionCommands().rows())
              .flatMap(List::stream)
              .toList());
  private final Dispatcher local = node.dispatcher();
  private final Dispatcher dispatcher =
      new Dispatcher(
          local.table(),
          local.keyspace(),
          local.checks(),
          local.reports(),
          local::consistencyPolicy,
          this,
          null);
  private Mode mode = Mode.CONNECTION;
  private final PipelineOrder order =
      new PipelineOrder(node.session(), dispatcher, () -> mode, () -> this.whenReady.run());
  private final Queue<Command> unsent = new ArrayDeque<>();
  private final Map<String, Started> running = new LinkedHashMap<>();
  private final List<String> replies = new ArrayList<>();
  private boolean isPaused;
  private boolean arriveTogether;
  private Runnable whenReady = this::proceed;

  private final class Request implements ReplyTarget {
    final int index = replies.size();
    Lanes.@Nullable InFlightCommand open;

    @Override
    public void deliver(Reply reply) {
      ReplyBuffer buffer = ReplyBuffer.onHeap();
      reply.writeTo(new ReplyWriter(buffer, RespVersion.RESP2));
      replies.set(index, Bytes.text(buffer.takeBytes()).replace("\r\n", " ").strip());
      if (open != null) {
        order.end(open);
      }
    }
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Override
  public void route(
      Dispatcher same, Command command, Session session, Consistency levels, ReplyTarget target) {
    if (command.spec().hasKeys()) {
      run(List.of(new CheckedCommand(same, command, null, session, levels, target)), _ -> {});
    } else {
      same.runHere(command, session, levels, target);
    }
  }

  @Override
  public Batching batching() {
    return this;
  }

  @Override
  public int length(List<CheckedCommand> queue, long nanosEach) {
    return queue.size();
  }

  @Override
  public void run(List<CheckedCommand> batch, IntConsumer requeue) {
    String name =
        batch.stream()
            .flatMap(each -> each.commands().stream())
            .map(each -> each.spec() + " " + Bytes.text(each.arguments()[1]))
            .collect(Collectors.joining(", "));
    assertThat(running.put(name, new Started(batch, requeue))).isNull();
  }

  private void proceed() {
    order.startQueued((_, _) -> !isPaused);
    while (!unsent.isEmpty() && (!replies.contains("") || order.mayOverlap(unsent.element()))) {
      boolean overlaps = replies.contains("");
      Command command = unsent.remove();
      Request request = new Request();
      replies.add("");
      order.dispatch(
          command,
          arriveTogether ? unsent.peek() : null,
          ConsistencyChoice.NONE,
          request,
          overlaps);
      if (replies.get(request.index).isEmpty()) {
        request.open = order.begin(command);
      }
    }
  }

  /** Returns what runs afterwards. */
  private Set<String> send(String... lines) {
    Stream.of(lines)
        .forEach(line -> unsent.add(local.table().command(InlineArguments.split(Bytes.of(line)))));
    proceed();
    return running.keySet();
  }

  private Set<String> finish(String name) {
    Started started = running.remove(name);
    Batches.OF_SINGLE_NODE.run(started.batch(), started.requeue());
    return send();
  }

  @Test
  void waitingCommandsFollowAsOneBatch() {
    assertThat(send("INCR a", "INCR a", "GET b", "LPUSH q 1")).containsExactly("INCR a");
    assertThat(finish("INCR a")).containsExactly("INCR a, GET b, LPUSH q");
    finish("INCR a, GET b, LPUSH q");

    assertThat(replies).containsExactly(":1", ":2", "$-1", ":1");
  }

  @Test
  void commandsThatArriveTogetherAreOneBatch() {
    arriveTogether = true;
    List<Runnable> later = new ArrayList<>();
    whenReady = () -> later.add(this::proceed);

    send("INCR a", "INCR a", "INCR b", "GET c");
    List.copyOf(later).forEach(Runnable::run);

    assertThat(running.keySet()).containsExactly("INCR a, INCR a, INCR b, GET c");
  }

  @Test
  void transactionsJoinABatchAndEachGetsItsReplies() {
    send("MGET a b", "MULTI", "INCR a", "INCR b", "EXEC", "MULTI", "INCR a", "EXEC", "GET a");

    assertThat(finish("MGET a")).containsExactly("INCR a, INCR b, INCR a, GET a");
    finish("INCR a, INCR b, INCR a, GET a");
    assertThat(replies.subList(1, 9))
        .containsExactly(
            "+OK", "+QUEUED", "+QUEUED", "*2 :1 :1", "+OK", "+QUEUED", "*1 :2", "$1 2");
  }

  @Test
  void orderWithinSlotsRunsOneBatchForEach() {
    mode = Mode.SLOT;

    assertThat(send("INCR {t}a", "LPUSH q 1", "INCR {t}b", "MGET {t}a {t}b", "MGET x y"))
        .containsExactly("INCR {t}a", "LPUSH q");
    assertThat(finish("INCR {t}a")).containsExactly("LPUSH q", "INCR {t}b, MGET {t}a");
    assertThat(finish("INCR {t}b, MGET {t}a")).containsExactly("LPUSH q");
    assertThat(finish("LPUSH q")).containsExactly("MGET x");
  }

  @Test
  void errorOfOneCommandDoesNotConcernItsBatch() {
    send("INCR a", "INCRBY a x", "INCR a");
    finish("INCR a");
    finish("INCRBY a, INCR a");
    assertThat(replies).containsExactly(":1", "-ERR value is not an integer or out of range", ":2");
  }

  @Test
  void commandsOfARefusedBatchRunAloneInOrder() {
    send("INCR a", "DECR a", "INCR a");
    finish("INCR a");
    running.remove("DECR a, INCR a").requeue().accept(0);
    assertThat(finish("DECR a")).containsExactly("INCR a");
  }

  @Test
  void restOfABatchKeepsItsPlaceAndTheNextBatchesDouble() {
    send(IntStream.rangeClosed(1, 10).mapToObj(i -> "INCRBY a " + i).toArray(String[]::new));
    finish("INCRBY a");
    Started slow = running.remove(running.keySet().iterator().next());
    assertThat(slow.batch()).hasSize(9);
    send("INCRBY a 11");

    slow.requeue().accept(1);
    Batching.NONE.run(slow.batch(), slow.requeue());

    List<Integer> lengths = new ArrayList<>();
    while (!send().isEmpty()) {
      String next = running.keySet().iterator().next();
      lengths.add(running.get(next).batch().size());
      finish(next);
    }
    assertThat(lengths).containsExactly(2, 4, 3);
    assertThat(replies)
        .isEqualTo(IntStream.rangeClosed(1, 11).mapToObj(i -> ":" + i * (i + 1) / 2).toList());
  }

  @Test
  void queuedCommandsWaitAtTheGate() {
    send("INCR a", "INCR a");
    isPaused = true;
    assertThat(finish("INCR a")).isEmpty();
    isPaused = false;
    assertThat(send()).containsExactly("INCR a");
  }
}
