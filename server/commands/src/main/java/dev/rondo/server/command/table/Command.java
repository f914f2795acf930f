package dev.rondo.server.command.table;

import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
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
          _ -> {
            throw new IllegalStateException("an unknown command was run");
          });

  private final CommandSpec spec;
  private final byte[][] arguments;

  private final long sizeBytes;
  private final boolean isForThisNode;
  private @Nullable String refusal;

  // Threads that race compute equal immutable values.
  private @Nullable Key firstKey;
  private @Nullable List<Key> keys;

  private @Nullable Timeline timeline;

  /**
   * @param spec null if there is no such command
   */
  public Command(@Nullable CommandSpec spec, byte[][] arguments) {
    this(spec, arguments, false);
  }

  private Command(@Nullable CommandSpec spec, byte[][] arguments, boolean isForThisNode) {
    this.isForThisNode = isForThisNode;
    this.spec = spec == null ? UNKNOWN : spec;
    this.arguments = arguments;
    long bytes = 0;
    for (byte[] argument : arguments) {
      bytes += argument.length;
    }
    this.sizeBytes = bytes;
  }

  /** Stands for a request that was dropped for lack of memory, and gets this error. */
  public static Command refused(String error) {
    Command command = new Command(null, new byte[][] {{}});
    command.refusal = error;
    return command;
  }

  /** The error of a {@link #refused} request; otherwise null. */
  public @Nullable String refusal() {
    return refusal;
  }

  /** This command behind THISNODE. */
  public Command forThisNode() {
    return new Command(spec, arguments, true);
  }

  /** Whether the client has restricted the command to one node with THISNODE. */
  public boolean isForThisNode() {
    return isForThisNode;
  }

  /** The timeline of the request that this command is; null inside EXEC and scripts. */
  public @Nullable Timeline timeline() {
    return timeline;
  }

  /** Sets the {@link #timeline}, on the thread that then starts the command. */
  public Command timedBy(@Nullable Timeline request) {
    timeline = request;
    return this;
  }

  /** Tells the {@link #timeline}, if there is one, that the command enters a stage. */
  public void enter(Stage stage) {
    Timeline request = timeline;
    if (request != null) {
      request.enter(stage);
    }
  }

  /** See {@link Timeline#suspend}. */
  public void waitsOnPurpose() {
    Timeline request = timeline;
    if (request != null) {
      request.suspend();
    }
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
    return sizeBytes;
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
  public boolean isIdempotent() {
    return spec.isIdempotent(arguments);
  }

  /** The keys that the arguments name; must not be changed. */
  public List<Key> keys(int database) {
    List<Key> known = keys;
    if (known == null || (!known.isEmpty() && known.getFirst().database() != database)) {
      known = spec.onlyKey() > 0 ? List.of(key(database, spec.onlyKey())) : findKeys(database);
      firstKey = known.isEmpty() ? null : known.getFirst();
      keys = known;
    }
    return known;
  }

  /** The number of {@link #keys}; 0 without the right number of arguments. */
  public int keyCount(int database) {
    if (!spec.hasKeys() || !hasArity()) {
      return 0;
    }
    return spec.onlyKey() > 0 ? 1 : keys(database).size();
  }

  private List<Key> findKeys(int database) {
    List<Integer> positions = spec.keyPositions(arguments);
    Key[] named = new Key[positions.size()];
    for (int i = 0; i < named.length; i++) {
      named[i] = new Key(database, arguments[positions.get(i)]);
    }
    return List.of(named);
  }

  /** The first of the {@link #keys}; null if there is none. Most commands need no list. */
  public @Nullable Key firstKey(int database) {
    if (spec.onlyKey() == 0) {
      List<Key> all = keys(database);
      return all.isEmpty() ? null : all.getFirst();
    }
    Key key = key(database, spec.onlyKey());
    firstKey = key;
    return key;
  }

  /**
   * Whether the reply needs a commit before it leaves the node. That of a single-key command does
   * not, if its key is committed. To be asked after the reply was written.
   */
  public boolean replyNeedsCommit(int database, Store store) {
    Key key = soleKey(database);
    return key == null || !store.isCommitted(key);
  }

  /** The only key on which the reply depends, or null. */
  private @Nullable Key soleKey(int database) {
    boolean hasOneKey =
        spec.onlyKey() > 0
            && hasArity()
            && spec.transactionRunner() == null
            && !is(CommandFlag.WHOLE_KEYSPACE)
            && !is(CommandFlag.BLOCKING);
    return hasOneKey ? firstKey(database) : null;
  }

  /** As {@link #keys}, each also in the second database of a COPY or MOVE. */
  public List<Key> usedKeys(int database) {
    int other = spec.otherDatabase(arguments);
    return other < 0
        ? keys(database)
        : keys(database).stream().flatMap(key -> Stream.of(key, key.inDatabase(other))).toList();
  }

  /** An argument as a key. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public Key key(int database, int position) {
    Key known = firstKey;
    return known != null && known.bytes() == arguments[position]
        ? known.inDatabase(database)
        : new Key(database, arguments[position]);
  }
}
