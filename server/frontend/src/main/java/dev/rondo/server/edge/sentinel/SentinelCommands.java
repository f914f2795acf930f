package dev.rondo.server.edge.sentinel;

import dev.rondo.resp.ReplyWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** COMMAND on the Sentinel port, which some clients send when they connect. No command has keys. */
final class SentinelCommands {
  private static final SortedMap<String, Integer> ARITIES =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("acl", -2),
              Map.entry("auth", -2),
              Map.entry("client", -2),
              Map.entry("command", -1),
              Map.entry("hello", -1),
              Map.entry("info", -1),
              Map.entry("ping", -1),
              Map.entry("psubscribe", -2),
              Map.entry("punsubscribe", -1),
              Map.entry("quit", -1),
              Map.entry("role", 1),
              Map.entry("sentinel", -2),
              Map.entry("subscribe", -2),
              Map.entry("unsubscribe", -1)));

  private static final List<String> HELP = List.of("COUNT", "DOCS", "INFO [<name> ...]", "LIST");

  private SentinelCommands() {}

  static void run(SentinelRequest request, ReplyWriter out) {
    switch (request.size() == 1 ? "info" : request.subcommand()) {
      case "info" -> {
        List<String> names =
            request.size() > 2
                ? request.words().subList(2, request.size())
                : List.copyOf(ARITIES.keySet());
        out.array(names.size());
        names.forEach(name -> describe(name.toLowerCase(Locale.ROOT), out));
      }
      case "count" -> {
        request.requireSubcommandSize(2);
        out.integer(ARITIES.size());
      }
      case "list" -> {
        request.requireSubcommandSize(2);
        out.array(ARITIES.size());
        ARITIES.keySet().forEach(out::bulk);
      }
      case "docs" -> out.map(0);
      case "help" -> SentinelReplies.help("COMMAND", HELP, out);
      default -> throw request.unknownSubcommand();
    }
  }

  private static void describe(String name, ReplyWriter out) {
    Integer arity = ARITIES.get(name);
    if (arity == null) {
      out.nil();
      return;
    }
    out.array(10);
    out.bulk(name);
    out.integer(arity);
    out.set(0); // flags
    for (int i = 0; i < 3; i++) {
      out.integer(0); // first key, last key, step
    }
    for (int i = 0; i < 4; i++) {
      out.set(0); // categories, tips, key specifications, subcommands
    }
  }
}
