package dev.rondo.server.keyspace.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandTable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BlockingPartsTest {
  private static final CommandTable TABLE = new CommandTable(new ListCommands().rows());

  private static List<String> partsOf(String line) {
    Command command =
        TABLE.command(Stream.of(line.split(" ")).map(Bytes::of).toArray(byte[][]::new));
    return BlockingParts.of(command, command.spec().waiting()).stream()
        .map(part ->
            Arrays.stream(part.arguments()).map(Bytes::text).collect(Collectors.joining(" ")))
        .toList();
  }

  @Test
  void eachPartHasTheConsecutiveKeysOfOneSlot() {
    assertThat(partsOf("BLPOP {a}1 {a}2 b {a}3 5"))
        .containsExactly("BLPOP {a}1 {a}2 5", "BLPOP b 5", "BLPOP {a}3 5");
    assertThat(partsOf("BLMPOP 5 3 {a}1 {a}2 b LEFT COUNT 2"))
        .containsExactly("BLMPOP 5 2 {a}1 {a}2 LEFT COUNT 2", "BLMPOP 5 1 b LEFT COUNT 2");
  }

  @Test
  void theSixteenthPartHasAllFurtherKeys() {
    String keys = IntStream.range(0, 150_000).mapToObj(_ -> "a b").collect(Collectors.joining(" "));

    assertThat(partsOf("BLPOP " + keys + " 0"))
        .hasSize(16)
        .endsWith("BLPOP a 0", "BLPOP " + keys.substring(30) + " 0");
  }
}
