package dev.rondo.server.command.table;

import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.session.Session;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The single declaration of a command. {@link #named} creates it; the methods after it set its
 * other properties, and change and return this object. Once it is in a {@link CommandTable} it must
 * not be changed.
 *
 * <p>The name is lower case; a subcommand's is {@code container|name}. Arity is the number of
 * arguments with the command's own name (two words for a subcommand); a negative one is a minimum.
 */
public final class CommandSpec {
  /**
   * A command's deprecation notice.
   *
   * @param since the Redis version that deprecated it
   * @param replacedBy what to use instead, in Markdown
   */
  public record Deprecation(String since, String replacedBy) {}

  /** Receives a call that another node ran, with the reply as that node encoded it. */
  public interface AfterForwarding {
    void ran(byte[][] arguments, Session session, byte[] reply);
  }

  private static final int OWN_DATABASE_ONLY = -1;
  private static final String REDACTED = "(redacted)";

  private final String name;
  private final byte[] firstWord;
  private final int arity;
  private final Handler handler;
  private final CommandGroup group;
  private String since = "1.0.0";
  private String summary = "";
  private String complexity = "O(1)";

  /** A bit for each {@link CommandFlag}; a request tests some twenty. */
  private long flags;

  private boolean hasGroupCategory = true;
  private final Set<String> extraCategories = new TreeSet<>();
  private List<KeySpec> keys = List.of();

  /** The specifications of keys, without those of shard channels. */
  private List<KeySpec> realKeys = List.of();

  private boolean hasKeys;
  private @Nullable List<KeyUse> sameInEachCall;
  private List<Integer> samePositions = List.of();
  private int onlyKey;
  private List<String> tips = List.of();
  private @Nullable Function<byte[][], List<KeyUse>> movableKeys;
  private @Nullable Function<byte[][], KeySpec> actualKeys;
  private ToIntFunction<byte[][]> otherDatabase = _ -> OWN_DATABASE_ONLY;
  private @Nullable ToIntFunction<byte[][]> wrappedAt;
  private Predicate<byte[][]> idempotent = _ -> false;
  private ReplyBasis replyBasis = ReplyBasis.PRIOR_STATE;
  private BiPredicate<byte[][], LargeValues> largePayload = (_, _) -> false;
  private Predicate<byte[][]> mayWrite = _ -> true;
  private @Nullable Deprecation deprecation;
  private @Nullable TransactionRunner transactionRunner;
  private @Nullable UnaryOperator<byte[][]> forwarded;
  private AfterForwarding afterForwarding = (_, _, _) -> {};
  private Function<byte[][], List<Integer>> secrets = _ -> List.of();
  private @Nullable Waiting waiting;
  private @Nullable ChannelSpec channels;

  private @Nullable Function<byte[][], Optional<String>> unnamedKeys;
  private @Nullable CommandSpec container;
  private final Map<String, CommandSpec> subcommands = new LinkedHashMap<>();

  private CommandSpec(String name, int arity, CommandGroup group, Handler handler) {
    this.name = name;
    this.firstWord = Bytes.of(name.replaceFirst("\\|.*", ""));
    this.arity = arity;
    this.group = group;
    this.handler = handler;
  }

  /** Starts a declaration. */
  public static CommandSpec named(String name, int arity, CommandGroup group, Handler handler) {
    return new CommandSpec(name, arity, group, handler);
  }

  /** Starts the declaration of a command that consists only of subcommands. */
  public static CommandSpec container(String name, CommandGroup group, CommandSpec... subcommands) {
    CommandSpec spec =
        new CommandSpec(
            name,
            -2,
            group,
            _ -> {
              throw new IllegalStateException("a container was invoked: " + name);
            });
    return spec.withoutGroupCategory().with(subcommands);
  }

  /** Adds subcommands; their names are given without the container's. */
  public CommandSpec with(CommandSpec... rows) {
    for (CommandSpec row : rows) {
      row.container = this;
      subcommands.put(row.name.substring(row.name.indexOf('|') + 1), row);
    }
    return this;
  }

  @SuppressWarnings("EnumOrdinal") // the bits never leave this object
  public CommandSpec flags(CommandFlag... more) {
    for (CommandFlag flag : more) {
      flags |= 1L << flag.ordinal();
    }
    return this;
  }

  public CommandSpec keys(KeySpec... specs) {
    keys = List.of(specs);
    realKeys = keys.stream().filter(spec -> !spec.is("not_key")).toList();
    hasKeys |= specs.length > 0;
    sameInEachCall = sameInEachCall(keys, Math.abs(arity));
    if (sameInEachCall != null) {
      samePositions = sameInEachCall.stream().map(KeyUse::position).toList();
      onlyKey = samePositions.size() == 1 ? samePositions.getFirst() : 0;
    }
    if (!KeyRange.of(keys).isComplete()) {
      flags(CommandFlag.MOVABLEKEYS);
    }
    return this;
  }

  /**
   * The keys of every call if their positions are fixed, as for most commands; this saves a search
   * per call. Null if the positions depend on the arguments.
   */
  private static @Nullable List<KeyUse> sameInEachCall(List<KeySpec> specs, int leastArguments) {
    List<KeyUse> uses = new ArrayList<>();
    for (KeySpec spec : specs) {
      boolean isOneKey =
          spec.begin() instanceof KeySpec.Index index
              && index.position() < leastArguments
              && spec.find() instanceof KeySpec.Range range
              && range.last() == 0;
      if (!isOneKey || spec.is("not_key")) {
        return null;
      }
      uses.add(new KeyUse(((KeySpec.Index) spec.begin()).position(), spec.flags()));
    }
    return List.copyOf(uses);
  }

  /**
   * For a command whose key specification has {@code variable_flags}: computes the actual key flags
   * of a call.
   */
  public CommandSpec keyFlags(Function<byte[][], KeySpec> actual) {
    actualKeys = actual;
    return this;
  }

  /** For a command whose keys no {@link KeySpec} can describe: they follow from the arguments. */
  public CommandSpec movableKeys(Function<byte[][], List<KeyUse>> uses) {
    movableKeys = uses;
    hasKeys = true;
    flags(CommandFlag.MOVABLEKEYS);
    return this;
  }

  /**
   * For a command that also uses its keys in a second database: a function that returns that
   * database for a call, or -1 if it is absent or invalid.
   */
  public CommandSpec alsoInDatabase(ToIntFunction<byte[][]> database) {
    otherDatabase = database;
    return this;
  }

  /**
   * For a prefix such as AT: finds the position of the command that a call runs. Its keys are that
   * command's, which is checked and routed by itself.
   */
  public CommandSpec wraps(ToIntFunction<byte[][]> position) {
    wrappedAt = position;
    return this;
  }

  public CommandSpec since(String version) {
    since = version;
    return this;
  }

  public CommandSpec summary(String text) {
    summary = text;
    return this;
  }

  public CommandSpec complexity(String text) {
    complexity = text;
    return this;
  }

  /** Hints for proxies and clients, as COMMAND INFO lists them. */
  public CommandSpec tips(String... texts) {
    tips = List.of(texts);
    return this;
  }

  /**
   * Declares a write idempotent: it may be retried when its outcome is unknown. A retry that finds
   * its key changed fails with TIMEOUT, unless {@link #replyDependsOn} allows more.
   */
  public CommandSpec idempotent() {
    return idempotentWhen(_ -> true);
  }

  /** As {@link #idempotent()}, but only for calls that meet the condition. */
  public CommandSpec idempotentWhen(Predicate<byte[][]> condition) {
    idempotent = condition;
    return this;
  }

  /** For an idempotent write: declares that its reply depends on less than the key's state. */
  public CommandSpec replyDependsOn(ReplyBasis basis) {
    replyBasis = basis;
    return this;
  }

  /** For a command that runs scripts: tests whether a call's script flags allow writes. */
  public CommandSpec mayWriteWhen(Predicate<byte[][]> condition) {
    mayWrite = condition;
    return this;
  }

  /**
   * Declares a blocking command; its handler makes one attempt. It waits for the keys with the flag
   * {@code access}.
   *
   * @param timeoutAt the position of the timeout among the arguments; -1 for the last
   */
  public CommandSpec waitsFor(DataType type, int timeoutAt) {
    return waits(new Waiting.ForTimeout(type, timeoutAt));
  }

  /** As {@link #waitsFor}, for a command that has its own syntax for timeout and keys. */
  public CommandSpec waits(Waiting how) {
    waiting = how;
    flags(CommandFlag.BLOCKING);
    return this;
  }

  /**
   * For a command that must not run on an event loop: sets the runner of transactions that contain
   * it.
   */
  public CommandSpec transactionsRunBy(TransactionRunner runner) {
    transactionRunner = runner;
    return this;
  }

  /** For a command that names a cached script: rewrites a call so that it has the text. */
  public CommandSpec forwardedAs(UnaryOperator<byte[][]> translation) {
    forwarded = translation;
    return this;
  }

  /** For a command that leaves state on the client's node. */
  public CommandSpec afterForwarding(AfterForwarding listener) {
    afterForwarding = listener;
    return this;
  }

  /** Declares the command deprecated, with the version and the replacement. */
  public CommandSpec deprecated(String sinceVersion, String replacedBy) {
    deprecation = new Deprecation(sinceVersion, replacedBy);
    return this;
  }

  /** For a command with secret arguments: their positions. */
  public CommandSpec secrets(Function<byte[][], List<Integer>> positions) {
    secrets = positions;
    return this;
  }

  /** For a command that publishes or subscribes to channels. */
  public CommandSpec channels(ChannelSpec spec) {
    channels = spec;
    return this;
  }

  /**
   * For a command that may read keys which its arguments do not name: finds the option that makes a
   * call do so. Only users who may read all keys may make such a call.
   */
  public CommandSpec readsUnnamedKeys(Function<byte[][], Optional<String>> option) {
    unnamedKeys = option;
    return this;
  }

  /** ACL categories that neither flags nor group imply, such as "dangerous". */
  public CommandSpec categories(String... more) {
    extraCategories.addAll(List.of(more));
    return this;
  }

  /** For a command that does not have the ACL category its group implies. */
  public CommandSpec withoutGroupCategory() {
    hasGroupCategory = false;
    return this;
  }

  public String name() {
    return name;
  }

  public int arity() {
    return arity;
  }

  public Handler handler() {
    return handler;
  }

  public CommandGroup group() {
    return group;
  }

  public String since() {
    return since;
  }

  public String summary() {
    return summary;
  }

  public String complexity() {
    return complexity;
  }

  public Set<CommandFlag> flags() {
    Set<CommandFlag> all = EnumSet.allOf(CommandFlag.class);
    all.removeIf(flag -> !is(flag));
    return all;
  }

  public List<KeySpec> keys() {
    return keys;
  }

  public List<String> tips() {
    return tips;
  }

  /** The runner of transactions that contain this command; null for the usual one. */
  public @Nullable TransactionRunner transactionRunner() {
    return transactionRunner;
  }

  /** Whether it names a script, which another node may lack; see {@link #forwardedAs}. */
  public boolean namesScript() {
    return forwarded != null;
  }

  /** The arguments of a call for a node that knows neither this node's names nor its scripts. */
  public byte[][] forwarded(byte[][] args) {
    return forwarded == null ? withOwnName(args) : forwarded.apply(withOwnName(args));
  }

  /** The arguments of a call, with the command's original name. */
  public byte[][] withOwnName(byte[][] args) {
    if (CommandTable.equalsIgnoreCase(firstWord, args[0])) {
      return args;
    }
    byte[][] named = args.clone();
    named[0] = firstWord;
    return named;
  }

  public AfterForwarding afterForwarding() {
    return afterForwarding;
  }

  /** The deprecation notice, or null. */
  public @Nullable Deprecation deprecation() {
    return deprecation;
  }

  public Map<String, CommandSpec> subcommands() {
    return subcommands;
  }

  @SuppressWarnings("EnumOrdinal")
  public boolean is(CommandFlag flag) {
    return (flags & (1L << flag.ordinal())) != 0;
  }

  public boolean isContainer() {
    return !subcommands.isEmpty();
  }

  /** Whether this is a subcommand's declaration. */
  public boolean isSubcommand() {
    return name.indexOf('|') >= 0;
  }

  /** Whether this number of arguments, including the name, matches the arity. */
  public boolean accepts(int argumentCount) {
    return arity >= 0 ? argumentCount == arity : argumentCount >= -arity;
  }

  /** The positions of the keys among the arguments of a call, which passed the arity check. */
  public List<Integer> keyPositions(byte[][] args) {
    if (movableKeys != null) {
      return movableKeys.apply(args).stream().map(KeyUse::position).toList();
    }
    if (sameInEachCall != null) {
      return samePositions;
    }
    if (realKeys.size() == 1) {
      return realKeys.getFirst().positions(args);
    }
    List<Integer> positions = new ArrayList<>();
    realKeys.forEach(spec -> positions.addAll(spec.positions(args)));
    return Collections.unmodifiableList(positions);
  }

  /** The position of the key if each call has exactly one, and always there; otherwise 0. */
  int onlyKey() {
    return movableKeys == null ? onlyKey : 0;
  }

  /** See {@link #wraps}; 0 for a command that is no prefix. */
  int wrappedAt(byte[][] args) {
    return wrappedAt == null || !accepts(args.length) ? 0 : wrappedAt.applyAsInt(args);
  }

  /** See {@link #alsoInDatabase}. */
  int otherDatabase(byte[][] args) {
    return otherDatabase.applyAsInt(args);
  }

  /** The keys of a call, with their flags. The call must have passed the arity check. */
  public List<KeyUse> keyUses(byte[][] args) {
    if (movableKeys != null) {
      return movableKeys.apply(args);
    }
    if (sameInEachCall != null && actualKeys == null) {
      return sameInEachCall;
    }
    List<KeySpec> specs = actualKeys == null ? keys : List.of(actualKeys.apply(args));
    List<KeyUse> uses = new ArrayList<>();
    for (KeySpec spec : specs) {
      if (!spec.is("not_key")) {
        for (int position : spec.positions(args)) {
          uses.add(new KeyUse(position, spec.flags()));
        }
      }
    }
    return uses;
  }

  /** The channels of a call; null for a command that has nothing to do with channels. */
  public @Nullable ChannelSpec channels() {
    return channels;
  }

  /** The option with which a call reads keys that its arguments do not name. */
  public Optional<String> readsUnnamedKeys(byte[][] args) {
    return unnamedKeys == null ? Optional.empty() : unnamedKeys.apply(args);
  }

  /** What a blocking command waits for; null if the command never blocks. */
  public @Nullable Waiting waiting() {
    return waiting;
  }

  /** Whether the command may change data. */
  public boolean changesData() {
    return is(CommandFlag.WRITE) || (is(CommandFlag.MAY_REPLICATE) && !is(CommandFlag.READONLY));
  }

  /** Whether the command runs a script or function that may change data. */
  public boolean isWritingScript() {
    return transactionRunner != null && changesData();
  }

  /** Whether a call has a place in the order of its client's writes. */
  public boolean takesTurn() {
    return changesData() && hasKeys;
  }

  /**
   * Whether a call sees keys with one coordinator at one moment. A read that may wait does not: it
   * runs on a replica, which wakes its client.
   */
  public boolean readsSnapshot() {
    return is(CommandFlag.READONLY) && waiting() == null;
  }

  /** Whether a call empties whole databases: FLUSHDB and FLUSHALL. */
  public boolean flushes() {
    return name.equals("flushdb") || name.equals("flushall");
  }

  /** Whether a call sends a message to subscribers. */
  public boolean publishes() {
    return is(CommandFlag.PUBSUB) && is(CommandFlag.MAY_REPLICATE);
  }

  /** What a call does with several keys. */
  public Transaction.Kind kindOfWork() {
    if (changesData()) {
      return is(CommandFlag.MOVES) ? Transaction.Kind.MOVES : Transaction.Kind.WRITES;
    }
    return Transaction.Kind.READS;
  }

  /** Whether a call counts as a write for Redis, which sends some reads to its replicas. */
  public boolean mayWrite(byte[][] args) {
    return (is(CommandFlag.WRITE) || is(CommandFlag.MAY_REPLICATE)) && mayWrite.test(args);
  }

  /** Whether a call may be retried when its outcome is unknown. */
  public boolean isIdempotent(byte[][] args) {
    return !changesData() || idempotent.test(args);
  }

  /** What the reply of an idempotent call depends on; a retry changes only those of writes. */
  public ReplyBasis replyBasis() {
    return changesData() ? replyBasis : ReplyBasis.NOTHING;
  }

  /** The arguments of a call as MONITOR and the slow log show them: without secrets. */
  public byte[][] shown(byte[][] args) {
    List<Integer> hidden = secrets.apply(args);
    if (hidden.isEmpty()) {
      return args;
    }
    byte[][] shown = args.clone();
    hidden.forEach(at -> shown[at] = Bytes.of(REDACTED));
    return shown;
  }

  /** The name of a call and the digests of its keys. All other arguments are redacted. */
  public byte[][] withoutUserData(byte[][] args) {
    byte[][] shown = args.clone();
    Arrays.fill(shown, isSubcommand() ? 2 : 1, shown.length, Bytes.of(REDACTED));
    keyPositions(args).forEach(at -> shown[at] = Bytes.of(Key.digest(args[at])));
    return shown;
  }

  /** Whether the command reads or changes stored data, named by keys or not. */
  public boolean needsKeyspace() {
    return hasKeys()
        || is(CommandFlag.READONLY)
        || is(CommandFlag.WRITE)
        || is(CommandFlag.ENDS_TRANSACTION);
  }

  /** Whether the command can have key arguments. */
  public boolean hasKeys() {
    return hasKeys;
  }

  /**
   * The ACL categories, without {@code @}, in no particular order: what Redis derives from flags,
   * what the group implies, and the extra ones.
   */
  public Set<String> categories() {
    Set<String> all = new TreeSet<>(extraCategories);
    if (hasGroupCategory && group.aclCategory() != null) {
      all.add(group.aclCategory());
    }
    if (is(CommandFlag.WRITE)) {
      all.add("write");
    }
    if (is(CommandFlag.READONLY) && !all.contains("scripting")) {
      all.add("read");
    }
    if (is(CommandFlag.ADMIN)) {
      all.add("admin");
      all.add("dangerous");
    }
    if (is(CommandFlag.PUBSUB)) {
      all.add("pubsub");
    }
    if (is(CommandFlag.BLOCKING)) {
      all.add("blocking");
    }
    all.add(is(CommandFlag.FAST) ? "fast" : "slow");
    return all;
  }

  /**
   * The categories that decide which users may run the command: its own and those of its container.
   */
  public Set<String> accessCategories() {
    Set<String> all = categories();
    if (container != null) {
      all.addAll(container.categories());
    }
    return all;
  }

  @Override
  public String toString() {
    return name.toUpperCase(Locale.ROOT);
  }

  /** Identifies the calls that carry a large collection, which is sent to the replicas in steps. */
  public CommandSpec largePayloadWhen(BiPredicate<byte[][], LargeValues> condition) {
    largePayload = condition;
    return this;
  }

  public boolean hasLargePayload(byte[][] arguments, LargeValues limits) {
    return largePayload.test(arguments, limits);
  }
}
