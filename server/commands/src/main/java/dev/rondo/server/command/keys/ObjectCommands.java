package dev.rondo.server.command.keys;

import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridInstant;
import java.time.InstantSource;
import java.util.List;

/**
 * OBJECT. Reports the memory layout that Redis would use for the value, because clients depend on
 * it; Rondo does not store values that way.
 */
final class ObjectCommands {
  /** Integers below this are shared in Redis, which then shows the largest reference count. */
  private static final long SHARED_INTEGERS = 10_000;

  private static final String SWITCHING =
      " Please note that when switching between policies at runtime LRU and LFU data will take some"
          + " time to adjust.";

  private static final Handler HELP =
      HelpReply.of(
          "OBJECT",
          "ENCODING <key>",
          "    Return the kind of internal representation used in order to store the value",
          "    associated with a <key>.",
          "FREQ <key>",
          "    Return the access frequency index of the <key>. The returned integer is",
          "    proportional to the logarithm of the recent access frequency of the key.",
          "IDLETIME <key>",
          "    Return the idle time of the <key>, that is the approximated number of",
          "    seconds elapsed since the last access to the key.",
          "REFCOUNT <key>",
          "    Return the number of references of the value associated with the specified",
          "    <key>.");

  private final Encodings encodings;
  private final InstantSource clock;
  private final KeyHistory history;

  ObjectCommands(Encodings encodings, InstantSource clock, KeyHistory history) {
    this.encodings = encodings;
    this.clock = clock;
    this.history = history;
  }

  List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "object",
                GENERIC,
                inspecting("object|encoding", this::encoding)
                    .since("2.2.3")
                    .summary("Returns the encoding that Redis would use for a value."),
                CommandSpec.named("object|help", 2, GENERIC, HELP)
                    .flags(LOADING, STALE)
                    .since("6.2.0")
                    .summary("Explains the subcommands."),
                inspecting("object|idletime", this::idleTime)
                    .since("2.2.3")
                    .summary("Returns a key's idle time in seconds."),
                inspecting("object|freq", this::frequency)
                    .since("4.0.0")
                    .summary("Returns how often a key is used, where an LFU policy counts that."),
                inspecting("object|refcount", ObjectCommands::references)
                    .since("2.2.3")
                    .summary("Counts the references to a value."))
            .complexity("Depends on the subcommand")
            .since("2.2.3")
            .summary("Inspects the internals of a key."));
  }

  private static CommandSpec inspecting(String name, Handler handler) {
    return CommandSpec.named(name, 3, GENERIC, handler)
        .flags(READONLY)
        .keys(KeySpec.at(2, "RO"))
        .tips("nondeterministic_output");
  }

  private void encoding(Invocation call) {
    call.inspect(
        call.key(2),
        true,
        (entry, out) -> {
          if (entry == null) {
            out.nil();
          } else {
            out.bulk(encodings.of(entry));
          }
        });
  }

  private static void references(Invocation call) {
    call.inspect(
        call.key(2),
        true,
        (entry, out) -> {
          if (entry == null) {
            out.nil();
          } else {
            out.integer(isShared(entry) ? Integer.MAX_VALUE : 1);
          }
        });
  }

  private static boolean isShared(Entry entry) {
    if (!(entry.shownElements() instanceof SingleElement) || !Numbers.isLong(entry.stringValue())) {
      return false;
    }
    long number = Numbers.parseLong(entry.stringValue());
    return number >= 0 && number < SHARED_INTEGERS;
  }

  private void idleTime(Invocation call) {
    Key key = call.key(2);
    // Taken before the look-up, which might count as use.
    long idle = history.idleMillis(key);
    call.inspect(
        key,
        false,
        (entry, out) -> {
          if (entry == null) {
            out.nil();
          } else if (history.frequency(key) >= 0) {
            throw CommandException.refusal(
                "ERR An LFU maxmemory policy is selected, idle time not tracked." + SWITCHING);
          } else {
            out.integer((idle >= 0 ? idle : sinceWritten(entry)) / 1000);
          }
        });
  }

  private long sinceWritten(Entry entry) {
    long nowMillis = clock.millis();
    return nowMillis - HybridInstant.of(entry.latestHybridTime()).clusterMillisAtMost(nowMillis);
  }

  private void frequency(Invocation call) {
    Key key = call.key(2);
    call.inspect(
        key,
        false,
        (entry, out) -> {
          int frequency = history.frequency(key);
          if (entry == null) {
            out.nil();
          } else if (frequency < 0) {
            throw CommandException.refusal(
                "ERR An LFU maxmemory policy is not selected, access frequency not tracked."
                    + SWITCHING);
          } else {
            out.integer(frequency);
          }
        });
  }
}
