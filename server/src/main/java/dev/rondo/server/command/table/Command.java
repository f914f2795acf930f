package dev.rondo.server.command.table;

import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command as a client sent it: its declaration and its arguments. Its keys are computed once, for
 * the order of a pipeline, the routing and the handler. Thread-safe.
 */
public final class Command {

  /** The declaration of all names that no command has. */
  private static final CommandSpec UNKNOWN =
      CommandSpec.named(
          "unknown",
          -1,
          CommandGroup.SERVER,
          call -> {
            throw new IllegalStateException("an unknown command was run");
          });

  private record Keys(int database, List<Integer> positions, List<Key> named) {}

  private final CommandSpec spec;
  private final byte[][] arguments;

  /** Threads that race compute the same immutable value. */
  private @Nullable Keys keys;

  /**
   * @param spec null if there is no such command
   */
  public Command(@Nullable CommandSpec spec, byte[][] arguments) {
    this.spec = spec == null ? UNKNOWN : spec;
    this.arguments = arguments;
  }

  /** Whether the table has such a command. */
  public boolean isKnown() {
    return spec != UNKNOWN;
  }

  public CommandSpec spec() {
    return spec;
  }

  /** The command's name first; must not be changed. */
  public byte[][] arguments() {
    return arguments;
  }

  /** How many bytes the arguments have. */
  public long sizeBytes() {
    long bytes = 0;
    for (byte[] argument : arguments) {
      bytes += argument.length;
    }
    return bytes;
  }

  public boolean is(CommandFlag flag) {
    return spec.is(flag);
  }

  /** Whether the number of arguments is right. Only then may its keys be asked for. */
  public boolean hasArity() {
    return spec.accepts(arguments.length);
  }

  /** See {@link CommandSpec#mayWrite}. */
  public boolean mayWrite() {
    return spec.mayWrite(arguments);
  }

  /** Whether it may be repeated when its outcome is unknown. */
  public boolean isRepeatable() {
    return spec.isRepeatable(arguments);
  }

  /** The keys that the arguments name; must not be changed. */
  public List<Key> keys(int database) {
    Keys known = keys;
    if (known == null || known.database() != database) {
      List<Integer> positions = spec.keyPositions(arguments);
      known = new Keys(database, positions, keysAt(database, positions));
      keys = known;
    }
    return known.named();
  }

  private List<Key> keysAt(int database, List<Integer> positions) {
    if (positions.size() == 1) {
      return List.of(new Key(database, arguments[positions.get(0)]));
    }
    List<Key> named = new ArrayList<>(positions.size());
    for (int position : positions) {
      named.add(new Key(database, arguments[position]));
    }
    return named;
  }

  /** As {@link #keys}, each also in the second database of a COPY or MOVE. */
  public List<Key> usedKeys(int database) {
    int other = spec.otherDatabase(arguments);
    return other < 0
        ? keys(database)
        : keys(database).stream().flatMap(key -> Stream.of(key, key.inDatabase(other))).toList();
  }

  /** An argument as a key. */
  public Key key(int database, int position) {
    Keys known = keys;
    int at = known == null ? -1 : Collections.binarySearch(known.positions(), position);
    return known == null || at < 0
        ? new Key(database, arguments[position])
        : known.named().get(at).inDatabase(database);
  }
}
