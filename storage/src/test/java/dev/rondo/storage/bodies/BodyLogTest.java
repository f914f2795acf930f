package dev.rondo.storage.bodies;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BodyLogTest {

  private static final Key KEY = new Key(3, new byte[] {'k'});

  @TempDir Path directory;

  private BodyLog open(long fileBytes) {
    return new BodyLog(new BodyDirectory(directory), new DiskReserve(directory, 0), fileBytes);
  }

  private static Entry string(String value) {
    SingleElement element = SingleElement.of(new Dot(1, 1, 5), value.getBytes(US_ASCII));
    return new Entry(DataType.STRING, RowVersion.EMPTY.advance(1, 1), 1000, 7, element);
  }

  private static byte[] body(String value) {
    return BodyCodec.encode(Body.NO_ID, string(value));
  }

  @Test
  void recordHasItsChecksumKeyAndBody() throws IOException {
    try (BodyLog log = open(1000)) {
      assertThat(log.append(KEY, string("v"))).isEqualTo(Body.logged(1, 38));
      log.write();
    }

    byte[] file = Files.readAllBytes(directory.resolve("bodies/0000000000000001.bodies"));
    assertThat(HexFormat.of().formatHex(file))
        .isEqualTo(
            "6d141334" // checksum
                + "01" // version
                + "03016b" // database and key
                + "00" // no id
                + "010100" // row version 1 of a string
                + "01000000000000000101" // clock
                + "0000000000000005" // latest time
                + "0100010001000176");
  }

  @Test
  void bodiesOfMoreFilesThanStayOpenAreReadAfterARestart() {
    List<Body> bodies = new ArrayList<>();
    try (BodyLog log = open(1)) {
      for (int i = 0; i < BodyDirectory.MAX_OPEN_FILES + 10; i++) {
        bodies.add(log.append(KEY, string("v" + i)));
        log.write();
      }
    }

    try (BodyLog log = open(1)) {
      assertThat(log.segments()).hasSameSizeAs(bodies);
      for (int i = 0; i < 2 * bodies.size(); i++) {
        assertThat(log.read(KEY, bodies.get(i % bodies.size())))
            .isEqualTo(body("v" + i % bodies.size()));
      }
      assertThat(log.end()).isEqualTo(1 + log.diskBytes());
    }
  }

  @Test
  void positionOfADiscardedBodyIsNotUsedAgain() {
    try (BodyLog log = open(1000)) {
      Body first = log.append(KEY, string("first"));
      log.write();
      Body lost = log.append(KEY, string("lost"));
      assertThat(log.read(KEY, lost)).isEqualTo(body("lost"));

      log.discard();
      Body next = log.append(KEY, string("next"));
      log.write();

      assertThat(log.read(KEY, first)).isEqualTo(body("first"));
      assertThat(log.read(KEY, lost)).isNull();
      assertThat(log.read(KEY, next)).isEqualTo(body("next"));
    }
  }

  @Test
  void bodyOfAnotherKeyIsNeverReturned() {
    try (BodyLog log = open(1000)) {
      Body body = log.append(KEY, string("secret"));

      assertThatThrownBy(() -> log.read(KEY.inDatabase(0), body))
          .hasMessageContaining("another key");
    }
  }
}
