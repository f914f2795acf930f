package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.Command;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of a client's scripts. INCR stands in for them. */
final class ScriptPipelinesTest {
  private record Started(RoutedCall call, ReplyTarget target) {}

  private final CommandHarness node = CommandHarness.open(new StringCommands(() -> 100).rows());
  private final Queue<Started> inFlight = new ArrayDeque<>();
  private final List<String> replies = new ArrayList<>();
  private final ScriptPipelines pipelines =
      new ScriptPipelines(
          (call, target) -> inFlight.add(new Started(call, target)), (first, next, nanos) -> true);

  @AfterEach
  void close() {
    node.close();
  }

  private void send(String... keys) {
    Dispatcher dispatcher = node.dispatcher();
    for (String key : keys) {
      Command command = dispatcher.table().command(new byte[][] {Bytes.of("incr"), Bytes.of(key)});
      pipelines.run(
          new RoutedCall(dispatcher, command, node.session(), Consistency.ONE),
          reply -> replies.add(key + DirectClient.encode(reply, node.session()).strip()));
    }
  }

  private Started onlyOneInFlight() {
    assertThat(inFlight).hasSize(1);
    return inFlight.remove();
  }

  private void runNext() {
    Started next = onlyOneInFlight();
    next.call().runHere(next.target());
  }

  private void failNext(String error) {
    Started next = onlyOneInFlight();
    next.call().refuse(new CommandException(error), next.target());
  }

  @Test
  void scriptsOnDifferentKeysRunInOrderAndShareACommit() {
    send("a", "b", "a", "c");
    runNext();
    runNext();
    assertThat(replies).containsExactly("a:1", "b:1", "a:2", "c:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"EXECABORT limit", "CLUSTERDOWN slot", "BUSY key"})
  void refusalConcernsOnlyTheScriptThatCausesIt(String error) {
    send("a", "b", "c", "d");
    runNext();
    failNext(error);
    runNext();
    failNext(error);
    runNext();
    assertThat(replies).containsExactly("a:1", "b:1", "c-" + error, "d:1");
  }

  @Test
  void scriptsThatMayHaveRunAreNotRetried() {
    send("a", "b", "c");
    runNext();
    failNext("TIMEOUT node");
    assertThat(replies).containsExactly("a:1", "b-TIMEOUT node", "c-TIMEOUT node");
    assertThat(inFlight).isEmpty();
  }
}
