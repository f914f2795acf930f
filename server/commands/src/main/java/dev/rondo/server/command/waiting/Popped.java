package dev.rondo.server.command.waiting;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of a pop from the first non-empty of several keys: LMPOP, ZMPOP, BLPOP and the like.
 *
 * @param key the key that was popped from
 * @param elements at least one, in the order they were taken
 * @param <T> an element of such a collection
 */
public record Popped<T>(Key key, List<T> elements) {
  public Popped {
    elements = List.copyOf(elements);
  }

  /** How elements are taken from an end of one kind of collection. */
  @FunctionalInterface
  public interface Pop<T> {
    /**
     * Pops elements.
     *
     * @param first true for LEFT or MIN, false for RIGHT or MAX
     * @param count how many at most
     * @throws CommandException WRONGTYPE when the entry holds something else
     */
    Change<List<T>> from(@Nullable Entry current, boolean first, long count);
  }

  /**
   * Parses and runs the trailing arguments {@code numkeys key [key ...] end [COUNT count]}.
   *
   * @param at the position of numkeys: 1, or 2 after the timeout of a blocking command
   * @param firstEnd LEFT or MIN
   * @param lastEnd RIGHT or MAX
   * @param elements writes the popped elements
   */
  public static <T> void run(
      Invocation call,
      int at,
      String firstEnd,
      String lastEnd,
      Pop<T> pop,
      BiConsumer<List<T>, ReplyWriter> elements) {
    Arguments in = new Arguments(call.arguments(), at);
    var _ = in.next(Numbers.parseAtLeast(1, in.next(), "ERR numkeys should be greater than 0"));
    boolean first = in.nextIs(firstEnd, lastEnd);
    long count =
        in.take("COUNT")
            ? Numbers.parseAtLeast(1, in.next(), "ERR count should be greater than 0")
            : 1;
    Arguments.require(!in.hasNext());
    if (call.spec().waiting() != null) {
      WaitTimeout.check(call.argument(1));
    }
    take(call, call.keys(), pop, first, count, (popped, out) -> popped.write(elements, out));
  }

  /** Pops from the first non-empty key. If all are empty, blocks or replies with a null array. */
  public static <T> void take(
      Invocation call,
      List<Key> keys,
      Pop<T> pop,
      boolean first,
      long count,
      BiConsumer<Popped<T>, ReplyWriter> reply) {
    call.attempt(
        keys,
        view -> {
          for (Key key : keys) {
            if (view.read(key) != null) {
              List<T> taken = view.update(key, (current, _) -> pop.from(current, first, count));
              return Optional.of(new Popped<>(key, taken));
            }
          }
          return Optional.empty();
        },
        reply,
        ReplyWriter::nilArray);
  }

  private void write(BiConsumer<List<T>, ReplyWriter> writeElements, ReplyWriter out) {
    out.array(2);
    out.bulk(key.bytes());
    writeElements.accept(elements, out);
  }
}
