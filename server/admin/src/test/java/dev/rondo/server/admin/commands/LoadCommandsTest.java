package dev.rondo.server.admin.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.capacity.LoadMeter;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadCommandsTest {

  @Test
  void reportsLoadAndKeys() {
    LoadMeter meter = new LoadMeter(() -> 0);
    Key key = new Key(2, "k\n".getBytes(UTF_8));
    for (int i = 0; i < 60; i++) {
      meter.ran(1, List.of(key), 10);
    }
    try (CommandHarness node =
        CommandHarness.open(new LoadCommands(meter, new BigKeys(), () -> 40).rows())) {
      assertThat(node.run("HOTSPOTS"))
          .isEqualTo(
              "*12\r\n"
                  + "$21\r\noperations-per-second\r\n:61\r\n"
                  + "$16\r\nbytes-per-second\r\n:605\r\n"
                  + "$5\r\nslots\r\n*1\r\n*6\r\n$4\r\nslot\r\n:"
                  + key.slot()
                  + "\r\n$21\r\noperations-per-second\r\n:61\r\n"
                  + "$16\r\nbytes-per-second\r\n:605\r\n"
                  + "$8\r\nhot-keys\r\n*1\r\n*8\r\n$8\r\ndatabase\r\n:2\r\n"
                  + "$3\r\nkey\r\n$2\r\nk\n\r\n"
                  + "$21\r\noperations-per-second\r\n:61\r\n$8\r\nat-least\r\n:61\r\n"
                  + "$8\r\nbig-keys\r\n*0\r\n$16\r\nsearched-percent\r\n:40\r\n");
      assertThat(node.run("HOTSPOTS", "COUNT", "0")).isEqualTo("-ERR COUNT must be 1 to 128\r\n");
      assertThat(node.run("HOTSPOTS", "MANY")).isEqualTo("-ERR syntax error\r\n");
    }
  }
}
