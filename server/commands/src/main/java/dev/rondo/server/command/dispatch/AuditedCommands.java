package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Which commands the audit log records, and which of their arguments. */
final class AuditedCommands {
  /**
   * The administrative commands that are not recorded, because they only report state or continue a
   * recorded action. All others are recorded, so a new one cannot be forgotten.
   */
  private static final Set<String> UNRECORDED =
      Set.of(
          "acl|dryrun",
          "acl|getuser",
          "acl|list",
          "acl|users",
          "backup|append",
          "backup|finish",
          "backup|list",
          "backup|ring",
          "backup|step",
          "client|events",
          "client|list",
          "client|no-evict",
          "cluster|count-failure-reports",
          "cluster|replicas",
          "cluster|slaves",
          "config|check",
          "config|get",
          "config|shared",
          "doctor|node",
          "hotspots",
          "lastsave",
          "latency|doctor",
          "latency|graph",
          "latency|histogram",
          "latency|history",
          "latency|latest",
          "module|list",
          "rebalance|dryrun",
          "role",
          "slowlog|get",
          "slowlog|len",
          "slowlog|stages",
          "undoflush|list");

  private static final Set<String> OUTSIDE_ADMIN =
      Set.of(
          "flushall",
          "flushdb",
          "swapdb",
          "function|delete",
          "function|flush",
          "function|load",
          "function|restore",
          "script|flush",
          "dump",
          "migrate",
          "restore",
          "restore-asking");

  private AuditedCommands() {}

  static boolean includes(CommandSpec spec, byte[][] call) {
    if (!spec.is(CommandFlag.ADMIN)) {
      return OUTSIDE_ADMIN.contains(spec.name());
    }
    return switch (spec.name()) {
      case "acl|log" -> endsWith(call, "RESET");
      case "cluster|repair" -> call.length > 2;
      default -> !UNRECORDED.contains(spec.name());
    };
  }

  /** Whether one action sends this command many times. */
  static boolean isBulk(CommandSpec spec) {
    return spec.hasKeys() || spec.name().equals("undoflush|step");
  }

  /** The arguments after the name, without secrets, keys, values and code. */
  static Stream<String> arguments(CommandSpec spec, byte[][] call, int database) {
    int first = spec.isSubcommand() ? 2 : 1;
    Stream<String> plain = Stream.of(call).skip(first).map(Bytes::text);
    return switch (spec.name()) {
      case "acl|setuser" ->
          plain.map(rule -> rule.replaceFirst("(?s)((^|[ (])[><#!]).*", "$1(redacted)"));
      case "acl|deluser" -> plain;
      case "flushdb" -> Stream.concat(plain, Stream.of("(database " + database + ")"));
      case "debug", "undoflush|step" -> plain.limit(1);
      case "migrate" -> plain.limit(2);
      case "backup|put" ->
          plain
              .skip(2)
              .map(word -> word.toUpperCase(Locale.ROOT))
              .filter(Set.of("REPLACE", "EXISTING", "DRYRUN")::contains);
      case "function|load", "function|restore" -> Stream.empty();
      default ->
          spec.hasKeys()
              ? Stream.empty()
              : Stream.of(spec.shown(call)).skip(first).map(Bytes::text);
    };
  }

  private static boolean endsWith(byte[][] call, String word) {
    return Bytes.text(call[call.length - 1]).equalsIgnoreCase(word);
  }
}
