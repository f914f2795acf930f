package dev.rondo.compat.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.Transcript;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What {@code scripts/compat} runs: asks any server what was recorded of Redis, and prints which
 * commands behave like Redis's, which differ and how, which are missing, and which were not tried.
 *
 * <p>Only commands about keys are sent, with keys of the recording's own, and scripts that use
 * none.
 */
public final class CompatibilityTable {
  private static final int WIDTH = 100;
  private static final String INDENT = "  ";
  private static final String COMMANDS = "/dev/rondo/compat/docs/redis-commands.txt";

  private final RawClient server;
  private final PrintStream out;

  private CompatibilityTable(RawClient server, PrintStream out) {
    this.server = server;
    this.out = out;
  }

  /**
   * Prints the table.
   *
   * @param arguments host and port; the variable REDISCLI_AUTH has the password, if there is one
   */
  public static void main(String[] arguments) {
    InetSocketAddress address = new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1]));
    try (RawClient server = RawClient.connect(address)) {
      String password = System.getenv().getOrDefault("REDISCLI_AUTH", "");
      Reply greeting = password.isEmpty() ? server.call("PING") : server.call("AUTH", password);
      if (greeting.isError()) {
        throw new IllegalStateException(greeting.string());
      }
      new CompatibilityTable(server, System.out).print();
    } catch (UncheckedIOException | IllegalStateException e) {
      System.err.println("compat: " + address + ": " + e.getMessage());
      System.exit(1);
    }
  }

  private void print() {
    Replay replay = new Replay(server);
    replay.run(Recording.load(Recording.OF_REDIS_7));
    replay.run(Recording.load(Recording.OF_REDIS_8));
    replay.run(scripts());
    print(replay.outcomes());
  }

  /** The recorded scripts, but those that call commands: some of these concern the whole server. */
  static Recording scripts() {
    List<Recording.Exchange> scripts = new ArrayList<>();
    for (Transcript.Exchange line :
        Transcript.load(Recording.class, "/dev/rondo/compat/scripts.txt")) {
      String script = Transcript.unescape(line.request());
      if (!script.contains("call")) {
        scripts.add(new Recording.Exchange(List.of(Command.of("EVAL", script, "0")), line.reply()));
      }
    }
    return new Recording(List.of(scripts));
  }

  private void print(Map<String, Replay.Outcome> outcomes) {
    List<String> same = new ArrayList<>();
    Map<String, Replay.Outcome> different = new TreeMap<>();
    List<String> missing = new ArrayList<>();
    List<String> untried = new ArrayList<>();
    outcomes.forEach((name, outcome) -> {
      if (outcome.isMissing) {
        missing.add(name);
      } else if (outcome.different > 0) {
        different.put(name, outcome);
      } else {
        same.add(name);
      }
    });
    for (String name : documented()) {
      if (!outcomes.containsKey(name)) {
        (isMissing(name) ? missing : untried).add(name);
      }
    }
    section("like Redis", same);
    out.printf("%ndifferent: %d%n", different.size());
    different.forEach((name, outcome) ->
        out.printf(
            "%s%s: %d of %d answers%n%s%s%s%n",
            INDENT,
            name,
            outcome.different,
            outcome.different + outcome.same,
            INDENT,
            INDENT,
            outcome.example));
    section("missing", missing);
    section("not tried, because they concern more than some keys or wait for others", untried);
  }

  /** Whether the server says that it has no such command. */
  private boolean isMissing(String name) {
    Reply info = server.call("COMMAND", "INFO", name);
    return !info.isError() && info.children().size() == 1 && info.children().getFirst().isNull();
  }

  private void section(String title, List<String> names) {
    out.printf("%n%s: %d%n", title, names.size());
    StringBuilder line = new StringBuilder(INDENT);
    for (String name : names) {
      if (line.length() + name.length() > WIDTH) {
        out.println(line);
        line = new StringBuilder(INDENT);
      }
      line.append(name).append(' ');
    }
    if (!names.isEmpty()) {
      out.println(line);
    }
  }

  /** All commands of Redis but containers and subcommands that only help. */
  private static List<String> documented() {
    try (InputStream in = CompatibilityTable.class.getResourceAsStream(COMMANDS)) {
      if (in == null) {
        throw new IllegalStateException(COMMANDS + " is missing");
      }
      List<String> names =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.startsWith("#"))
              .map(line -> line.split(" ", -1)[1])
              .toList();
      return names.stream()
          .filter(name -> !name.endsWith("|help"))
          .filter(name -> names.stream().noneMatch(other -> other.startsWith(name + "|")))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
