package dev.rondo.compat.differential;

import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.Transcript;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Commands about keys, and what a real Redis answered to them, in the files {@value #OF_REDIS_7}
 * and, for the newer commands, {@value #OF_REDIS_8}. {@code RecordingTest} writes it. Every key
 * begins with {@value #PREFIX}, so a server that has other data can be asked the same.
 *
 * @param groups commands that use the same keys, to be run in order from no keys
 */
record Recording(List<List<Exchange>> groups) {
  /** Its hash tag puts all keys into one slot, for a node of a Redis Cluster. */
  static final String PREFIX = "{rondo-compat}:";

  static final String OF_REDIS_7 = "replies.recording";
  static final String OF_REDIS_8 = "replies8.recording";
  private static final String BETWEEN_WORDS = "  ";
  private static final String BETWEEN_COMMANDS = "  ;  ";

  Recording {
    groups = groups.stream().map(List::copyOf).toList();
  }

  /**
   * A command, or a transaction from MULTI to EXEC.
   *
   * @param reply the reply to the last command
   */
  record Exchange(List<Command> commands, Reply reply) {
    Exchange {
      commands = List.copyOf(commands);
    }

    Command last() {
      return commands.getLast();
    }

    /** The commands between MULTI and EXEC; the command itself if there is no transaction. */
    List<Command> inner() {
      return commands.size() == 1 ? commands : commands.subList(1, commands.size() - 1);
    }

    Set<String> keys() {
      return keysIn(commands);
    }
  }

  /** All words that are keys; a group's begin with the prefix and a tag of its own. */
  static Set<String> keysIn(List<Command> commands) {
    Set<String> keys = new TreeSet<>();
    for (Command command : commands) {
      command.words().stream().filter(word -> word.startsWith(PREFIX)).forEach(keys::add);
    }
    return keys;
  }

  static Recording load(String resource) {
    List<Exchange> all = new ArrayList<>();
    for (Transcript.Exchange line : Transcript.load(Recording.class, resource)) {
      List<Command> commands =
          Arrays.stream(line.request().split(BETWEEN_COMMANDS, -1))
              .map(Recording::command)
              .toList();
      all.add(new Exchange(commands, line.reply()));
    }
    return of(all);
  }

  /** Groups exchanges by the tag of their keys. */
  static Recording of(List<Exchange> all) {
    Map<String, List<Exchange>> groups = new LinkedHashMap<>();
    for (Exchange exchange : all) {
      String key = exchange.keys().stream().findFirst().orElse("");
      String group = key.substring(0, key.indexOf('}', PREFIX.length()) + 1);
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(exchange);
    }
    return new Recording(List.copyOf(groups.values()));
  }

  private static Command command(String text) {
    return new Command(
        Arrays.stream(text.split(BETWEEN_WORDS, -1)).map(Transcript::unescape).toList());
  }

  /** What the file holds behind its comments. */
  String text() {
    StringBuilder out = new StringBuilder();
    for (List<Exchange> group : groups) {
      for (Exchange exchange : group) {
        out.append(
            String.join(
                BETWEEN_COMMANDS,
                exchange.commands().stream()
                    .map(command ->
                        String.join(
                            BETWEEN_WORDS,
                            command.words().stream().map(Transcript::escape).toList()))
                    .toList()));
        out.append('\n').append(Transcript.escape(exchange.reply().encode())).append('\n');
      }
    }
    return out.toString();
  }
}
