package dev.rondo.compat.differential;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Asks a server what was recorded, and counts for each command how often the answers are Redis's.
 *
 * <p>After a difference the keys of that command may hold something else than Redis's. Commands on
 * them are left out until the next group, so one difference is counted once.
 */
final class Replay {
  private static final Reply QUEUED = Reply.line("+QUEUED");

  private final RawClient server;
  private final Map<String, Outcome> outcomes = new TreeMap<>();

  Replay(RawClient server) {
    this.server = server;
  }

  /** The outcome of one command. */
  static final class Outcome {
    int same;
    int different;
    boolean isMissing;

    /** The first difference, to be read by people; null when there is none. */
    @Nullable String example;
  }

  /** The outcomes by the command's name in lower case. */
  Map<String, Outcome> outcomes() {
    return Collections.unmodifiableMap(outcomes);
  }

  /** Runs a recording. All its keys are deleted before and after their use. */
  void run(Recording recording) {
    for (List<Recording.Exchange> group : recording.groups()) {
      Set<String> keys = new TreeSet<>();
      group.forEach(exchange -> keys.addAll(exchange.keys()));
      delete(keys);
      try {
        run(group);
      } finally {
        delete(keys);
      }
    }
  }

  private void delete(Set<String> keys) {
    for (String key : keys) {
      Reply deleted = server.call("DEL", key);
      if (deleted.isError()) {
        throw new IllegalStateException("the server does not delete keys: " + deleted.string());
      }
    }
  }

  private void run(List<Recording.Exchange> group) {
    Set<String> changed = new TreeSet<>();
    for (Recording.Exchange exchange : group) {
      if (!Collections.disjoint(changed, exchange.keys())) {
        changed.addAll(exchange.keys());
      } else if (!ask(exchange)) {
        changed.addAll(exchange.keys());
      }
    }
  }

  /** Whether the answer is Redis's. */
  private boolean ask(Recording.Exchange exchange) {
    StringBuilder request = new StringBuilder();
    exchange.commands().forEach(command -> request.append(command.encode()));
    server.sendRaw(request.toString());
    List<Reply> replies = exchange.commands().stream().map(_ -> server.read()).toList();
    Reply last = replies.getLast();
    if (replies.size() == 1) {
      boolean isSame =
          Normalization.OF_ONE_NODE.equivalent(exchange.last(), exchange.reply(), last);
      return note(exchange.last(), isSame, exchange.reply(), last);
    }
    for (int i = 0; i < replies.size() - 1; i++) {
      if (replies.get(i).isError() && !exchange.reply().isError()) {
        return note(exchange.commands().get(i), false, QUEUED, replies.get(i));
      }
    }
    boolean isSame =
        Normalization.OF_ONE_NODE.equivalentExec(exchange.inner(), exchange.reply(), last);
    note(exchange.commands().getFirst(), true, last, last);
    return note(exchange.last(), isSame, exchange.reply(), last);
  }

  private boolean note(Command command, boolean isSame, Reply expected, Reply actual) {
    Outcome outcome = outcomes.computeIfAbsent(nameOf(command), _ -> new Outcome());
    if (isSame) {
      outcome.same++;
      return true;
    }
    outcome.different++;
    outcome.isMissing |= isUnknown(actual) && !isUnknown(expected);
    if (outcome.example == null) {
      outcome.example = "%s: Redis answers %s, this server %s".formatted(command, expected, actual);
    }
    return false;
  }

  private static boolean isUnknown(Reply reply) {
    return reply.isError() && reply.string().toLowerCase(Locale.ROOT).contains("unknown command");
  }

  /** As Redis's documentation names it: a subcommand's name has its container's before it. */
  private static String nameOf(Command command) {
    String name = command.name().toLowerCase(Locale.ROOT);
    return switch (name) {
      case "xgroup", "xinfo", "object" -> name + "|" + command.word(1).toLowerCase(Locale.ROOT);
      default -> name;
    };
  }
}
