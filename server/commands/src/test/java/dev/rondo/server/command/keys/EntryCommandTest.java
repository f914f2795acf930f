package dev.rondo.server.command.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntryCommandTest {

  @Test
  void reportsMetadataWithoutTheValue() {
    SettableClock clock = new SettableClock();
    DiskStore store = HeapStores.open(8 << 20, clock, 1);
    store.pauseExpiry(true); // otherwise its timer may remove the expired key
    List<CommandSpec> rows = new ArrayList<>(new EntryCommand(store, clock).rows());
    rows.addAll(new StringCommands(() -> 1 << 20).rows());
    try (CommandHarness node = CommandHarness.over(store, clock, rows)) {
      assertThat(node.run("ENTRY", "k")).isEqualTo("*-1\r\n");

      node.run("SET", "k", "secret");
      String created = ":" + clock.millis() + "\r\n";
      clock.advanceMillis(5_000);
      node.run("SET", "k", "secrets", "PX", "1000");
      String changed = ":" + clock.millis() + "\r\n";

      assertThat(node.run("ENTRY", "k"))
          .contains("$5\r\nstate\r\n$4\r\nlive\r\n", "$4\r\ntype\r\n$6\r\nstring\r\n")
          .contains(",2])\r\n", "$7\r\ncreated\r\n" + created, "$7\r\nchanged\r\n" + changed)
          .contains("$7\r\nexpires\r\n:" + (clock.millis() + 1_000) + "\r\n")
          .doesNotContain("secret");

      clock.advanceMillis(1_001);
      assertThat(node.run("ENTRY", "k")).contains("$5\r\nstate\r\n$7\r\nexpired\r\n");
    }
  }

  /** The TTL was set at the hybrid time 100, and ends at 5000. */
  @ParameterizedTest
  @CsvSource({"100, 5001, expired", "200, 4000, deleted", "200, 5001, deleted or expired"})
  void saysHowAKeyHasEnded(long lastWrite, long nowMillis, String state) {
    RowVersion version = RowVersion.EMPTY.advance(1, lastWrite);
    Entry tombstone = new Entry(DataType.STRING, version, 5000, 100, Elements.NONE);
    assertThat(EntryCommand.fields(tombstone, nowMillis)).containsEntry("state", state);
  }
}
