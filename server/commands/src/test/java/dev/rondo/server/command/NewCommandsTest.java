package dev.rondo.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.table.CommandSpec;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which commands and options of Redis 8 may be repeated. */
final class NewCommandsTest {
  private CommandHarness harness;

  @BeforeEach
  void open() {
    harness =
        CommandHarness.open(clock ->
            CommonRows.with(
                Stream.of(
                        new HashCommands(clock, new Random(1)).rows(),
                        new StreamCommands(clock).rows())
                    .flatMap(List::stream)
                    .toList(),
                clock));
  }

  @AfterEach
  void close() {
    harness.close();
  }

  @ParameterizedTest
  @CsvSource({
    "SET k v IFEQ a, false",
    "SET k v ifne a, false",
    "SET k v IFDEQ a, false",
    "SET k v IFDNE a, false",
    "SET k IFEQ, true",
    "DELEX k, true",
    "DELEX k IFEQ a, false",
    "DELIFEQ k a, false",
    "MSETEX 1 k v EX 10, true",
    "MSETEX 1 k v NX, false",
    "MSETEX 1 k v XX, false",
    "INCREX k, false",
    "HSETEX h EX 10 FIELDS 1 f v, true",
    "HSETEX h FIELDS 1 f v FNX, false",
    "HSETEX h FXX FIELDS 1 f v, false",
    "HGETEX h EX 10 FIELDS 1 f, true",
    "HGETEX h EX 0 FIELDS 1 f, false",
    "HGETEX h PXAT 1 FIELDS 1 f, false",
    "HGETDEL h FIELDS 1 f, false",
    "XDELEX s IDS 1 1, false",
    "XACKDEL s g IDS 1 1, false"
  })
  void isRepeatedOnlyIfASecondRunAnswersAndDoesTheSame(String line, boolean isIdempotent) {
    byte[][] arguments = Stream.of(line.split(" ", -1)).map(Bytes::of).toArray(byte[][]::new);
    CommandSpec spec = Objects.requireNonNull(harness.dispatcher().table().resolve(arguments));
    assertThat(spec.isIdempotent(arguments)).isEqualTo(isIdempotent);
  }
}
