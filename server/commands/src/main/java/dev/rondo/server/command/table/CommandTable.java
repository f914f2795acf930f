package dev.rondo.server.command.table;

import dev.rondo.server.acl.CommandNames;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All commands, looked up by case-insensitive name. Immutable and thread-safe.
 *
 * <p>The look-up is an open-addressed hash table over the lower-cased bytes of the name, so that
 * finding a command allocates nothing.
 */
public final class CommandTable {
  private final List<CommandSpec> rows;
  private final Map<String, CommandSpec> byName = new TreeMap<>();
  private final @Nullable CommandSpec[] slots;
  private final byte[][] names;
  private final int longestName;
  private final CommandTable ofScripts;
  private final @Nullable TransactionRunner transactionRunner;

  /** Creates a table without renamed commands. */
  public CommandTable(List<CommandSpec> rows) {
    this(rows, Map.of());
  }

  /**
   * Creates a table with renamed commands: {@code rename-command}.
   *
   * @param renamed new names by old ones, applied in order; empty ones disable a command
   * @throws ConfigException when there is no such command, or the new name is taken
   */
  public CommandTable(List<CommandSpec> rows, Map<String, String> renamed) {
    this(rows, renamed, null);
  }

  private CommandTable(
      List<CommandSpec> rows, Map<String, String> renamed, @Nullable CommandTable ofScripts) {
    this.rows = List.copyOf(rows);
    this.ofScripts = ofScripts == null ? this : ofScripts;
    for (CommandSpec row : rows) {
      put(row.name(), row);
    }
    this.transactionRunner =
        rows.stream()
            .map(CommandSpec::transactionRunner)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    renamed.forEach(this::rename);
    int capacity = Integer.highestOneBit(Math.max(16, rows.size() * 4));
    slots = new CommandSpec[capacity];
    names = new byte[capacity][];
    int longest = 0;
    for (Map.Entry<String, CommandSpec> row : byName.entrySet()) {
      byte[] name = Bytes.of(row.getKey());
      int slot = hash(name) & (capacity - 1);
      while (slots[slot] != null) {
        slot = (slot + 1) & (capacity - 1);
      }
      slots[slot] = row.getValue();
      names[slot] = name;
      longest = Math.max(longest, name.length);
    }
    longestName = longest;
  }

  /** What runs transactions on threads that may wait; null if no command needs that. */
  public @Nullable TransactionRunner transactionRunner() {
    return transactionRunner;
  }

  private void put(String name, CommandSpec row) {
    if (byName.putIfAbsent(name, row) != null) {
      throw refused("there is a command " + name + " already");
    }
  }

  private static ConfigException refused(String reason) {
    return ConfigException.unusable(NetworkSettings.RENAME_COMMAND, reason);
  }

  private void rename(String name, String newName) {
    CommandSpec row = byName.remove(name);
    if (row == null) {
      throw refused("there is no command " + name);
    }
    if (!newName.isEmpty()) {
      put(newName.toLowerCase(Locale.ROOT), row);
    }
  }

  /**
   * This table's commands by their original names, which nodes use among themselves. Scripts that
   * come from other nodes still use the names of this table.
   */
  public CommandTable withOwnNames() {
    return new CommandTable(rows, Map.of(), this);
  }

  /** The names used in ACL rules: the original ones, even for renamed commands. */
  public CommandNames namesForRules() {
    CommandTable own = withOwnNames();
    return name -> {
      CommandSpec row = own.findFullName(name);
      if (row == null) {
        return CommandNames.Kind.UNKNOWN;
      } else if (row.isSubcommand()) {
        return CommandNames.Kind.SUBCOMMAND;
      }
      return row.isContainer() ? CommandNames.Kind.CONTAINER : CommandNames.Kind.COMMAND;
    };
  }

  /** The names that scripts use. */
  public CommandTable ofScripts() {
    return ofScripts;
  }

  /** All top-level commands, sorted by name. */
  public Collection<CommandSpec> commands() {
    return List.copyOf(byName.values());
  }

  /** The declaration of a command, or null. Subcommands are found by {@link #resolve}. */
  public @Nullable CommandSpec find(byte[] name) {
    if (name.length > longestName) {
      return null;
    }
    int slot = hash(name) & (slots.length - 1);
    for (CommandSpec row = slots[slot]; row != null; row = slots[slot]) {
      if (equalsIgnoreCase(names[slot], name)) {
        return row;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    return null;
  }

  /** The declaration of a top-level command by its original name, even if it was renamed. */
  public CommandSpec original(String name) {
    return rows.stream().filter(row -> row.name().equals(name)).findFirst().orElseThrow();
  }

  /** The declaration of {@code name} or {@code container|subcommand}, or null. */
  public @Nullable CommandSpec findFullName(String name) {
    int bar = name.indexOf('|');
    String lower = name.toLowerCase(Locale.ROOT);
    if (bar < 0) {
      return byName.get(lower);
    }
    CommandSpec container = byName.get(lower.substring(0, bar));
    return container == null ? null : container.subcommands().get(lower.substring(bar + 1));
  }

  /**
   * The declaration that runs a call: the command's, or its subcommand's.
   *
   * @return null when there is no such command or subcommand
   */
  public @Nullable CommandSpec resolve(byte[][] args) {
    CommandSpec row = find(args[0]);
    if (row == null || !row.isContainer() || args.length < 2) {
      return row;
    }
    String subcommand = new String(args[1], StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
    return row.subcommands().get(subcommand);
  }

  /** The command that a client means by some arguments; it may be unknown. */
  public Command command(byte[][] arguments) {
    return new Command(resolve(arguments), arguments);
  }

  /** The command behind a prefix such as AT; the request itself if it has none. */
  public Command unwrapped(Command request) {
    byte[][] arguments = request.arguments();
    int at = request.spec().wrappedAt(arguments);
    return at == 0 || at == arguments.length
        ? request
        : command(Arrays.copyOfRange(arguments, at, arguments.length));
  }

  /** The commands that a request runs: for EXEC the queued ones, otherwise its own. */
  public Stream<Command> running(Session session, Command command) {
    TransactionState transaction = session.multi().transaction();
    return command.is(CommandFlag.ENDS_TRANSACTION) && transaction != null
        ? transaction.queue().stream().map(this::command)
        : Stream.of(command);
  }

  private static int hash(byte[] name) {
    int hash = 0;
    for (byte b : name) {
      hash = hash * 31 + lower(b);
    }
    return hash ^ (hash >>> 15);
  }

  static boolean equalsIgnoreCase(byte[] lowerCase, byte[] name) {
    if (lowerCase.length != name.length) {
      return false;
    }
    for (int i = 0; i < name.length; i++) {
      if (lowerCase[i] != lower(name[i])) {
        return false;
      }
    }
    return true;
  }

  private static byte lower(byte b) {
    return b >= 'A' && b <= 'Z' ? (byte) (b + 32) : b;
  }
}
