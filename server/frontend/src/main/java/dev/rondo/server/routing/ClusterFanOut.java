package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.FanOut;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Caller;
import dev.rondo.server.routing.peer.ForwardedErrors;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.Session;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends a client's administrative command to the other live nodes of all regions. Thread-safe. */
record ClusterFanOut(Peers peers) implements FanOut {
  @KeptFor(version = 12)
  private static final Set<String> ACCEPTED_BY_PREVIOUS_RELEASE =
      Set.of("script|load", "script|flush");

  private static final String LINE_END = "\r\n";

  @Override
  public boolean reaches(CommandSpec spec) {
    return peers.state().has(Feature.ADMIN_ON_ALL_NODES)
        || ACCEPTED_BY_PREVIOUS_RELEASE.contains(spec.name());
  }

  @Override
  public void ask(Session session, byte[][] arguments, Consumer<Answers<String>> next) {
    ClusterState state = peers.state();
    Caller client = Caller.of(session, Consistency.ONE);
    Caller caller =
        new Caller(
            0,
            RespVersion.RESP2,
            Consistency.ONE,
            client.clientName(),
            client.clientAddress(),
            "",
            0,
            false);
    ForwardRequest request = new ForwardRequest.Command(caller, arguments);
    Answers.<byte[]>gather(
        state.liveOthers(),
        (node, done) ->
            peers.sendUntilDeadline(
                node, request, Function.identity(), () -> state.isLive(node), done),
        answers -> session.connection().execute(() -> next.accept(decoded(answers))));
  }

  private Answers<String> decoded(Answers<byte[]> answers) {
    Map<NodeId, String> values = new LinkedHashMap<>();
    Map<NodeId, Throwable> failures = new LinkedHashMap<>();
    answers
        .values()
        .forEach((node, answer) -> {
          CommandException error = ForwardedErrors.failureIn(answer);
          if (error == null) {
            values.put(node, valueOf(Bytes.text(answer)));
          } else {
            failures.put(node, error);
          }
        });
    for (NodeId node : answers.failures().keySet()) {
      if (peers.state().isLive(node)) {
        failures.put(node, ClusterException.timeout("node " + node + " did not answer"));
      }
    }
    return new Answers<>(values, failures);
  }

  private static String valueOf(String reply) {
    int start = reply.startsWith("$") ? reply.indexOf(LINE_END) + LINE_END.length() : 1;
    return reply.substring(start, reply.length() - LINE_END.length());
  }
}
