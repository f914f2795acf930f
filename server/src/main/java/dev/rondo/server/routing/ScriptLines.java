package dev.rondo.server.routing;

import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Keeps the order of a client's scripts with the same first key, which a pipeline lets overlap. One
 * is under way at a time. Those that have arrived meanwhile follow as one transaction, so that they
 * share its round trips. Each line is used only on its client's event loop.
 */
final class ScriptLines {
  /** Further scripts wait for the next transaction. */
  private static final long MAX_BYTES = 256 << 10;

  private record Name(Session session, Key firstKey) {}

  private record Waiting(RoutedCall call, ReplyTarget target) {}

  private final BiConsumer<RoutedCall, ReplyTarget> start;
  private final BooleanSupplier mayJoin;
  private final Map<Name, Queue<Waiting>> lines = new ConcurrentHashMap<>();

  /**
   * @param start runs a call
   * @param mayJoin whether scripts may become one transaction
   */
  ScriptLines(BiConsumer<RoutedCall, ReplyTarget> start, BooleanSupplier mayJoin) {
    this.start = start;
    this.mayJoin = mayJoin;
  }

  void run(RoutedCall script, Key firstKey, ReplyTarget target) {
    Name name = new Name(script.session, firstKey);
    Queue<Waiting> line = lines.putIfAbsent(name, new ArrayDeque<>(0));
    if (line == null) {
      start.accept(script, new Turn(name, List.of(target)));
    } else {
      line.add(new Waiting(script, target));
    }
  }

  private void startNext(Name name) {
    Queue<Waiting> line = Objects.requireNonNull(lines.get(name));
    if (line.isEmpty()) {
      lines.remove(name);
      return;
    }
    List<Waiting> next = take(line);
    RoutedCall first = next.get(0).call();
    start.accept(
        next.size() == 1
            ? first
            : new RoutedScripts(first, next.stream().map(each -> each.call().command).toList()),
        new Turn(name, next.stream().map(Waiting::target).toList()));
  }

  private List<Waiting> take(Queue<Waiting> line) {
    List<Waiting> taken = new ArrayList<>(List.of(line.remove()));
    RoutedCall first = taken.get(0).call();
    long bytes = first.command.sizeBytes();
    while (!line.isEmpty() && mayJoin.getAsBoolean()) {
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

    Turn(Name name, List<ReplyTarget> targets) {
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
                startNext(name);
                IntStream.range(0, targets.size()).forEach(reply);
              });
    }
  }
}
