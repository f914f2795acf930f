package dev.rondo.server.command.connection;

import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * CLIENT LIST and CLIENT INFO. Each node's clients are listed in the order they connected, this
 * node's first.
 */
final class ClientList {

  private final Sessions sessions;
  private final InstantSource clock;

  ClientList(Sessions sessions, InstantSource clock) {
    this.sessions = sessions;
    this.clock = clock;
  }

  void info(Invocation call) {
    answer(List.of(call.session()), "", call);
  }

  void list(Invocation call) {
    List<Session> shown = selected(new Arguments(call.arguments(), 2));
    AllNodes.ask(call, others -> answer(shown, String.join("", AllNodes.replies(others)), call));
  }

  private List<Session> selected(Arguments in) {
    if (!in.hasNext()) {
      return inOrder();
    }
    if (in.remaining() == 2 && in.take("TYPE")) {
      return inOrder().stream().filter(ClientType.parse(in.nextText())::includes).toList();
    }
    Arguments.require(in.take("ID", 1));
    return byId(in.rest());
  }

  private List<Session> inOrder() {
    return sessions.all().stream().sorted(Comparator.comparingLong(Session::id)).toList();
  }

  /** The clients with the given ids, in argument order; unknown ids are skipped. */
  private List<Session> byId(List<byte[]> ids) {
    return ids.stream()
        .map(id -> sessions.find(Numbers.parseLong(id, "ERR Invalid client ID")))
        .filter(Objects::nonNull)
        .toList();
  }

  private void answer(List<Session> shown, String ofOtherNodes, Invocation call) {
    Map<Session, WatchedKeys> watching = new HashMap<>();
    Set<Key> keys = new LinkedHashSet<>();
    for (Session session : shown) {
      WatchedKeys watched = session.multi().watched();
      if (watched.size() > 0) {
        watching.put(session, watched);
        keys.addAll(watched.keys());
      }
    }
    if (watching.isEmpty()) {
      String lines = lines(shown, Set.of()) + ofOtherNodes;
      call.reply(out -> out.verbatim("txt", lines));
    } else {
      call.transact(
          List.copyOf(keys),
          view -> touched(watching, keys, view),
          (touched, out) -> out.verbatim("txt", lines(shown, touched) + ofOtherNodes));
    }
  }

  /** The clients that watch one of some keys which has changed; they may watch more by now. */
  private static Set<Session> touched(
      Map<Session, WatchedKeys> watching, Set<Key> keys, Transaction.View view) {
    Set<Session> touched = new HashSet<>();
    watching.forEach((session, watched) -> {
      if (watched.keys().stream()
          .anyMatch(key -> keys.contains(key) && watched.isTouched(key, view))) {
        touched.add(session);
      }
    });
    return touched;
  }

  private String lines(List<Session> shown, Set<Session> touched) {
    long nowMillis = clock.millis();
    StringBuilder lines = new StringBuilder();
    for (Session session : shown) {
      ClientLine.append(session, touched.contains(session), nowMillis, lines);
    }
    return lines.toString();
  }
}
