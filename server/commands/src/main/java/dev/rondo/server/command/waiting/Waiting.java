package dev.rondo.server.command.waiting;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.entry.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a blocking command waits for: a value of a given type in one of its source keys. Positions
 * are those of arguments, the command's name being 0.
 */
public interface Waiting {
  /** The type of value to wait for. */
  DataType type();

  /** Whether a call can block; a malformed one cannot. */
  default boolean waits(byte[][] arguments) {
    return true;
  }

  /**
   * How long a call waits, in milliseconds; 0 for no limit.
   *
   * @throws CommandException when the timeout is invalid
   */
  long timeoutMillis(byte[][] arguments);

  /**
   * The name of the client's queue: clients with the same name are served one after the other. Null
   * if the command consumes nothing, so that all clients are served.
   */
  default @Nullable String line(byte[][] arguments) {
    return "";
  }

  /**
   * Whether a client also tries when a key no longer holds the type: its attempt then fails with an
   * error.
   */
  default boolean triesAfterTypeChange() {
    return false;
  }

  /**
   * For a command that pops from the first non-empty key, and whose timeout is one argument.
   *
   * @param timeoutAt its position; -1 for the last
   */
  record ForTimeout(DataType type, int timeoutAt) implements Waiting {
    /** The position of numkeys in commands whose first argument is the timeout. */
    private static final int COUNT_AT = 2;

    @Override
    public long timeoutMillis(byte[][] arguments) {
      return WaitTimeout.millis(
          arguments[timeoutAt < 0 ? arguments.length + timeoutAt : timeoutAt]);
    }

    /**
     * The arguments of a call, restricted to some consecutive keys.
     *
     * @param all the positions of all keys
     * @param kept the positions of the keys to keep
     */
    public byte[][] part(byte[][] arguments, List<Integer> all, List<Integer> kept) {
      List<byte[]> words = Arrays.asList(arguments);
      List<byte[]> part = new ArrayList<>(words.subList(0, all.getFirst()));
      part.addAll(words.subList(kept.getFirst(), kept.getLast() + 1));
      part.addAll(words.subList(all.getLast() + 1, words.size()));
      if (timeoutAt == 1) {
        part.set(COUNT_AT, Bytes.of(Integer.toString(kept.size())));
      }
      return part.toArray(byte[][]::new);
    }
  }
}
