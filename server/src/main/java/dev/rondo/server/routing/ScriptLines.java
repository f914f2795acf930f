package dev.rondo.server.routing;

import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.edge.session.ClientPause;
import dev.rondo.server.edge.session.Session;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Keeps the order of a client's scripts with the same first key, which a pipeline lets overlap. One
 * is under way at a time. Those that have arrived meanwhile follow as one transaction, so that they
 * share its commit. Each line is used only on its client's event loop.
 */
public final class ScriptLines {
  /**
   * On a single node, slower scripts gain nothing, and together they could reach the limits of one.
   */
  private static final long QUICK_NANOS = 20_000_000;

  /** Further scripts wait for the next transaction. */
  private static final long MAX_BYTES = 256 << 10;

  private record Name(Session session, Key firstKey) {}

  private record Waiting(RoutedCall call, ReplyTarget target) {}

  private final BiConsumer<RoutedCall, ReplyTarget> start;
  private final LongPredicate mayJoin;
  private final Map<Name, Queue<Waiting>> lines = new ConcurrentHashMap<>();

  /**
   * @param start runs a call
   * @param mayJoin whether scripts may become one transaction, given the nanoseconds for each of
   *     the last ones
   */
  ScriptLines(BiConsumer<RoutedCall, ReplyTarget> start, LongPredicate mayJoin) {
    this.start = start;
    this.mayJoin = mayJoin;
  }

  /** Runs the writing scripts of a node without a cluster. */
  public static CommandRouting ofSingleNode() {
    ScriptLines lines = new ScriptLines(RoutedCall::runHere, nanos -> nanos < QUICK_NANOS);
    return (dispatcher, command, session, consistency, target) -> {
      RoutedCall call = new RoutedCall(dispatcher, command, session, consistency);
      List<Key> keys = call.keys();
      if (keys.isEmpty()) {
        call.runHere(target);
      } else {
        lines.run(call, keys.get(0), target);
      }
    };
  }

  void run(RoutedCall script, Key firstKey, ReplyTarget target) {
    Name name = new Name(script.session, firstKey);
    Queue<Waiting> line = lines.putIfAbsent(name, new ArrayDeque<>(0));
    if (line == null) {
      start.accept(script, new Turn(name, script, List.of(target)));
    } else {
      line.add(new Waiting(script, target));
    }
  }

  private void startNext(Name name, boolean joins) {
    Queue<Waiting> line = Objects.requireNonNull(lines.get(name));
    if (line.isEmpty()) {
      lines.remove(name);
      return;
    }
    ClientPause pause = line.element().call().dispatcher.pause();
    if (pause.mode() != ClientPause.Mode.NONE) {
      pause.whenOver(() -> name.session().connection().execute(() -> startNext(name, joins)));
      return;
    }
    List<Waiting> next = take(line, joins);
    RoutedCall first = next.get(0).call();
    start.accept(
        next.size() == 1
            ? first
            : new RoutedScripts(first, next.stream().map(each -> each.call().command).toList()),
        new Turn(name, first, next.stream().map(Waiting::target).toList()));
  }

  private static List<Waiting> take(Queue<Waiting> line, boolean joins) {
    List<Waiting> taken = new ArrayList<>(List.of(line.remove()));
    RoutedCall first = taken.get(0).call();
    long bytes = first.command.sizeBytes();
    while (!line.isEmpty() && joins) {
      RoutedCall next = line.element().call();
      bytes += next.command.sizeBytes();
      if (bytes > MAX_BYTES || !next.consistency.equals(first.consistency)) {
        break;
      }
      taken.add(line.remove());
    }
    return taken;
  }

  /** The end of the scripts that are under way. A failure of several is that of each. */
  private final class Turn implements ReplyTarget {
    private final Name name;
    private final List<ReplyTarget> targets;

    private final LongSupplier nanoClock;
    private final long begunNanos;

    Turn(Name name, RoutedCall first, List<ReplyTarget> targets) {
      this.nanoClock = first.dispatcher.nanoClock();
      this.begunNanos = nanoClock.getAsLong();
      this.name = name;
      this.targets = targets;
    }

    @Override
    public void deliver(Reply reply) {
      end(
          i ->
              targets
                  .get(i)
                  .deliver(reply instanceof RoutedScripts.Replies all ? all.of(i) : reply));
    }

    @Override
    public void deliverFailure(Throwable cause, Reply reply) {
      end(i -> targets.get(i).deliverFailure(cause, reply));
    }

    /** The next scripts start first, because a reply lets the client's later commands start. */
    private void end(IntConsumer reply) {
      name.session()
          .connection()
          .execute(
              () -> {
                startNext(
                    name, mayJoin.test((nanoClock.getAsLong() - begunNanos) / targets.size()));
                IntStream.range(0, targets.size()).forEach(reply);
              });
    }
  }
}
