package dev.rondo.compat.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/reference/COMMANDS.md} is up to date. With {@code
 * -Drondo.docs.write=true} the test writes the page instead.
 */
class CommandPageTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "COMMANDS.md");

  private static SortedMap<String, Documented> commandsOfRondo() {
    RondoProcess.requirePackaged();
    try (RondoProcess node = RondoProcess.start();
        RawClient client = node.connect()) {
      return Documented.of(client.call("COMMAND", "DOCS"));
    }
  }

  private static Map<String, String> differences() {
    Map<String, String> differences = new HashMap<>();
    Documented.lines("differences.txt")
        .map(line -> line.split(" = ", 2))
        .forEach(parts -> differences.put(parts[0], parts[1]));
    return differences;
  }

  @Test
  void thePageIsUpToDate() throws IOException {
    SortedMap<String, Documented> rondo = commandsOfRondo();
    SortedMap<String, Documented> redis = Documented.ofRedis();
    SortedMap<String, Documented> all = new TreeMap<>(redis);
    all.putAll(rondo);
    Map<String, String> differences = differences();
    assertThat(all.keySet()).as("commands in differences.txt").containsAll(differences.keySet());
    String page = Files.readString(PAGE, UTF_8);
    String made = new CommandPage(rondo, redis, differences).in(page);
    if (Boolean.getBoolean("rondo.docs.write")) {
      Files.writeString(PAGE, made, UTF_8);
    } else {
      assertThat(page).as("out of date: run scripts/dev/command-table").isEqualTo(made);
    }
  }
}
