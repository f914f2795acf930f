package dev.rondo.server.command.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommandTableTest {
  private static final CommandSpec GET = row("get");
  private static final CommandSpec SET = row("set");
  private static final List<CommandSpec> ROWS = List.of(GET, SET);

  private static CommandSpec row(String name) {
    return CommandSpec.named(name, -1, CommandGroup.STRING, _ -> {});
  }

  private static byte[][] words(String... words) {
    return List.of(words).stream().map(Bytes::of).toArray(byte[][]::new);
  }

  @Test
  void findsRenamedCommandsByTheirNewNamesAlone() {
    String longName = "x".repeat(100);
    CommandTable table =
        new CommandTable(ROWS, Map.of("get", longName.toUpperCase(Locale.ROOT), "set", ""));

    assertThat(table.resolve(words(longName, "k"))).isSameAs(GET);
    assertThat(table.resolve(words("get", "k"))).isNull();
    assertThat(table.resolve(words("set", "k", "v"))).isNull();
    assertThat(table.commands()).containsExactly(GET);
  }

  @Test
  void otherNodesUseTheCommandsOwnNamesAndScriptsThoseOfClients() {
    CommandTable table = new CommandTable(ROWS, Map.of("get", "fetch"));
    CommandTable ofNodes = table.withOwnNames();

    assertThat(ofNodes.resolve(words("get", "k"))).isSameAs(GET);
    assertThat(ofNodes.ofScripts().resolve(words("get", "k"))).isNull();
    assertThat(ofNodes.ofScripts().resolve(words("fetch", "k"))).isSameAs(GET);
    assertThat(GET.forwarded(words("FETCH", "k"))).isDeepEqualTo(words("get", "k"));
    assertThat(GET.forwarded(words("GET", "k"))).isDeepEqualTo(words("GET", "k"));
  }

  @Test
  void renamesInOrder() {
    Map<String, String> swapped = new LinkedHashMap<>();
    swapped.put("get", "old");
    swapped.put("set", "get");
    CommandTable table = new CommandTable(ROWS, swapped);

    assertThat(table.resolve(words("get"))).isSameAs(SET);
    assertThatThrownBy(() -> new CommandTable(ROWS, Map.of("get", "set")))
        .hasMessageEndingWith("there is a command set already");
    assertThatThrownBy(() -> new CommandTable(ROWS, Map.of("nosuch", "x")))
        .hasMessageEndingWith("there is no command nosuch");
  }
}
