package dev.rondo.server.command.consistency;

import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.KEEPS_CACHING_FLAG;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.SKIP_MONITOR;
import static dev.rondo.server.command.table.CommandFlag.SKIP_SLOWLOG;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.Level;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.config.consistency.ConsistencyPolicy.Decision;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.session.Session;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Declares AT and CONSISTENCY. */
public final class ConsistencyCommands {
  private static final String DEFAULT = "DEFAULT";
  private static final String CONNECTION = "connection";

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("at", -3, RONDO, ConsistencyCommands::at)
            .flags(
                NOSCRIPT,
                NO_MULTI,
                SKIP_MONITOR,
                SKIP_SLOWLOG,
                LOADING,
                STALE,
                FAST,
                KEEPS_CACHING_FLAG)
            .categories("connection")
            .wraps(ConsistencyCommands::commandAt)
            // cluster clients then ask COMMAND GETKEYS
            .movableKeys(_ -> List.of())
            .complexity("That of the command")
            .summary(
                "Runs one command or transaction with a consistency of its own: AT <level> <command ...>"
                    + " or AT R=1 W=3 <command ...>."),
        CommandSpec.named("consistency", -1, RONDO, ConsistencyCommands::consistency)
            // inside MULTI it would run after the level of the transaction is decided
            .flags(NOSCRIPT, NO_MULTI, LOADING, STALE, FAST)
            .categories("connection")
            .complexity("O(N) with N keys")
            .summary(
                "Shows this connection's consistency levels and their sources: "
                    + "CONSISTENCY [FOR <key> ...]; or sets it: CONSISTENCY <level> | [READ "
                    + "<level>] [WRITE <level>]. The level DEFAULT leaves it to user, key "
                    + "patterns and server."));
  }

  /** The position of the command behind AT and its levels. */
  private static int commandAt(byte[][] arguments) {
    int at = 1;
    while (at < arguments.length && isAssignment(Bytes.text(arguments[at]))) {
      at++;
    }
    return Math.max(at, 2);
  }

  private static void at(Invocation call) {
    ConsistencyChoice asked = ConsistencyChoice.NONE;
    int commandAt = commandAt(call.arguments());
    for (int i = 1; i < commandAt; i++) {
      String text = call.text(i);
      if (isAssignment(text)) {
        Level level = level(text.substring(2), call);
        boolean read = Character.toUpperCase(text.charAt(0)) == 'R';
        asked = read ? asked.withRead(level) : asked.withWrite(level);
      } else {
        Level level = level(text, call);
        asked = new ConsistencyChoice(level, level);
      }
    }
    if (commandAt == call.argumentCount()) {
      throw CommandException.wrongArity("at");
    }
    Command command = call.wrapped();
    if (command.spec() == call.spec()) {
      throw CommandException.refusal("ERR AT cannot be nested");
    }
    call.dispatchAs(command, asked);
  }

  private static boolean isAssignment(String text) {
    String upper = text.toUpperCase(Locale.ROOT);
    return upper.startsWith("R=") || upper.startsWith("W=");
  }

  private static void consistency(Invocation call) {
    if (call.argumentCount() == 1) {
      show(call, List.of());
    } else if (call.argumentCount() > 2 && call.argumentIs(1, "FOR")) {
      show(call, List.of(call.arguments()).subList(2, call.argumentCount()));
    } else {
      call.session().levels().ownConsistency(chosen(call));
      call.replyOk();
    }
  }

  private static ConsistencyChoice chosen(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 1);
    if (in.remaining() == 1) {
      Level level = levelOrDefault(in, call);
      return new ConsistencyChoice(level, level);
    }
    Arguments.require(in.remaining() % 2 == 0);
    ConsistencyChoice choice = call.session().levels().ownConsistency();
    while (in.hasNext()) {
      choice =
          in.nextIs("READ", "WRITE")
              ? choice.withRead(levelOrDefault(in, call))
              : choice.withWrite(levelOrDefault(in, call));
    }
    return choice;
  }

  private static void show(Invocation call, List<byte[]> keys) {
    Session session = call.session();
    ConsistencyPolicy policy = call.context().consistencyPolicy();
    ConsistencyChoice own = session.levels().ownConsistency();
    ConsistencyChoice user = policy.ofUser(session.access().user());
    String byUser = "user " + session.access().user();
    Decision read =
        firstOf(
            decision(own.read(), CONNECTION),
            decision(session.levels().readOnly() ? policy.ofReadOnly().read() : null, "readonly"),
            decision(user.read(), byUser),
            policy.read(keys));
    Decision write =
        firstOf(
            decision(own.write(), CONNECTION), decision(user.write(), byUser), policy.write(keys));
    call.reply(out -> {
      out.map(4);
      out.bulk("read");
      out.bulk(read.level().toString());
      out.bulk("read-by");
      out.bulk(read.by());
      out.bulk("write");
      out.bulk(write.level().toString());
      out.bulk("write-by");
      out.bulk(write.by());
    });
  }

  private static @Nullable Decision decision(@Nullable Level level, String by) {
    return level == null ? null : new Decision(level, by);
  }

  private static Decision firstOf(@Nullable Decision... nearestFirst) {
    for (Decision decision : nearestFirst) {
      if (decision != null) {
        return decision;
      }
    }
    throw new IllegalArgumentException("no source sets the level");
  }

  private static @Nullable Level levelOrDefault(Arguments in, Invocation call) {
    return in.take(DEFAULT) ? null : level(in.nextText(), call);
  }

  /**
   * Parses a level, and refuses one that needs more replicas than exist: every request would fail.
   */
  private static Level level(String text, Invocation call) {
    Level level;
    try {
      level = Level.parse(text);
    } catch (IllegalArgumentException _) {
      List<String> names = Arrays.stream(Level.Named.values()).map(Level.Named::name).toList();
      throw CommandException.refusal(
          "ERR unknown consistency level '%s', use %s or a number of replicas"
              .formatted(text, String.join(", ", names)));
    }
    int replicas = call.keyspace().replicas();
    if (level.required(replicas) > replicas) {
      throw CommandException.refusal(
          "ERR consistency %s needs %d replicas, but keys have %d here"
              .formatted(level, level.required(replicas), replicas));
    }
    return level;
  }
}
