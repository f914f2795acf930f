package dev.rondo.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.RdbPayload;
import dev.rondo.server.rdb.RestoredValue.HashValue;
import dev.rondo.server.rdb.RestoredValue.StringValue;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files made by hand; MigrationTest reads one of a real Redis. */
class DumpFileTest {
  /** Database 3 with a string that expires. */
  private static final String STRING = "\u00fe\u0003\u00fc\u0001\0\0\0\0\0\0p\0\u0001k\u0001v";

  @TempDir Path directory;

  private Path write(String content) throws IOException {
    byte[] bytes = (content + "\u00ff").getBytes(ISO_8859_1);
    long crc = Crc64.continued(0, bytes, 0, bytes.length);
    ByteBuffer file = ByteBuffer.allocate(bytes.length + 8).order(ByteOrder.LITTLE_ENDIAN);
    return Files.write(directory.resolve("dump.rdb"), file.put(bytes).putLong(crc).array());
  }

  /** The keys of a file, with their expiries, and their payloads. */
  private static List<byte[]> read(Path path, List<String> keys) throws IOException {
    List<byte[]> payloads = new ArrayList<>();
    DumpFile.open(path)
        .read(
            new DumpFile.Receiver() {
              @Override
              public void key(Key key, byte[] payload, long expireAtMillis) {
                keys.add(key + " " + (expireAtMillis == Entry.NO_EXPIRY ? "" : expireAtMillis));
                payloads.add(payload);
              }

              @Override
              public void functions(byte[] payload) {
                keys.add("functions");
              }
            },
            bytes -> {});
    return payloads;
  }

  @ParameterizedTest
  @ValueSource(strings = {"REDIS0006", "REDIS0012", "VALKEY080"})
  void readsKeysWithDatabaseAndExpiry(String header) throws IOException {
    List<String> keys = new ArrayList<>();
    List<byte[]> payloads = read(write(header + STRING), keys);

    assertThat(keys).containsExactly("3/k " + 0x7000000000000001L);
    StringValue value = (StringValue) new RdbPayload().restore(payloads.get(0));
    assertThat(value.bytes()).asString(ISO_8859_1).isEqualTo("v");
  }

  @Test
  void readsExpiringFieldsOfValkey() throws IOException {
    String never = "\u00ff".repeat(8);
    String hash = "\u0016\u0001h\u0002\u0001a\u0001x\u0005\0\0\0\0\0\0\0\u0001b\u0001y" + never;
    List<String> keys = new ArrayList<>();
    List<byte[]> payloads = read(write("VALKEY080\u00fe\0" + hash), keys);

    assertThat(keys).containsExactly("0/h ");
    HashValue value = (HashValue) new RdbPayload().restore(payloads.get(0));
    assertThat(value.fields().stream().map(HashValue.Field::expireAtMillis))
        .containsExactly(5L, Entry.NO_EXPIRY);
  }

  @Test
  void refusesDamagedAndOtherFiles() throws IOException {
    byte[] whole = Files.readAllBytes(write("REDIS0011" + STRING));
    Path cut = Files.write(directory.resolve("cut"), java.util.Arrays.copyOf(whole, 20));
    assertThatThrownBy(() -> DumpFile.open(cut)).hasMessageContaining("is damaged");
    whole[12]++;
    Path flipped = Files.write(directory.resolve("flipped"), whole);
    assertThatThrownBy(() -> DumpFile.open(flipped)).hasMessageContaining("checksum is wrong");
    Path text = Files.writeString(directory.resolve("text"), "some other file");
    assertThatThrownBy(() -> DumpFile.open(text)).hasMessageContaining("is not a dump file");
    Path newer = write("REDIS0099");
    assertThatThrownBy(() -> DumpFile.open(newer)).hasMessageContaining("version 99");
    assertThatThrownBy(() -> DumpFile.open(directory.resolve("none")))
        .hasMessageContaining("there is no file");
  }
}
