package dev.rondo.server.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.server.redis.rdb.RestoredValue.StringValue;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
                keys.add(
                    key.database()
                        + "/"
                        + new String(key.bytes(), UTF_8)
                        + " "
                        + (expireAtMillis == Entry.NO_EXPIRY ? "" : expireAtMillis));
                payloads.add(payload);
              }

              @Override
              public void functions(byte[] payload) {
                keys.add("functions");
              }
            },
            _ -> {});
    return payloads;
  }

  @ParameterizedTest
  @ValueSource(strings = {"REDIS0006", "REDIS0012", "VALKEY080"})
  void readsKeysWithDatabaseAndExpiry(String header) throws IOException {
    List<String> keys = new ArrayList<>();
    List<byte[]> payloads = read(write(header + STRING), keys);

    assertThat(keys).containsExactly("3/k " + 0x7000000000000001L);
    StringValue value = (StringValue) new RdbPayload().restore(payloads.getFirst());
    assertThat(value.bytes()).asString(ISO_8859_1).isEqualTo("v");
  }

  @Test
  void readsExpiringFieldsOfValkey() throws IOException {
    String never = "\u00ff".repeat(8);
    String hash = "\u0016\u0001h\u0002\u0001a\u0001x\u0005\0\0\0\0\0\0\0\u0001b\u0001y" + never;
    List<String> keys = new ArrayList<>();
    List<byte[]> payloads = read(write("VALKEY080\u00fe\0" + hash), keys);

    assertThat(keys).containsExactly("0/h ");
    HashValue value = (HashValue) new RdbPayload().restore(payloads.getFirst());
    assertThat(value.fields().stream().map(HashValue.Field::expireAtMillis))
        .containsExactly(5L, Entry.NO_EXPIRY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"REDIS0013\363\1kind\2\7\0", "VALKEY080\363\3job\1\0\11"})
  void skipsMetadataOfKeysAndSlotImports(String beginning) throws IOException {
    List<String> keys = new ArrayList<>();
    read(write(beginning + STRING), keys);
    assertThat(keys).containsExactly("3/k " + 0x7000000000000001L);
  }

  @Test
  void readsSortedSetsWithScoresAsText() throws IOException {
    String set = "\3\1z\2\1a\0031.5\1b\376"; // the length 254 stands for infinity
    List<String> keys = new ArrayList<>();
    read(write("REDIS0006" + set + STRING), keys);
    assertThat(keys).containsExactly("0/z ", "3/k " + 0x7000000000000001L);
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

  @Test
  void findsCorruptionAtOnceInAFileWithoutChecksum() throws IOException {
    Path file = directory.resolve("dump.rdb");
    String end = "\u00ff" + "\0".repeat(8);
    Map.of(
            "\0\u0001k?short", "a record is invalid",
            "\u0010\u0001h\u0003abc", "the value of 3/sha256:aaa9402664f1a41f is invalid",
            "\u00ffmore", "its records end before the file does")
        .forEach((corrupt, error) ->
            assertThatThrownBy(() ->
                    DumpFile.open(
                        Files.writeString(file, "REDIS0011" + STRING + corrupt + end, ISO_8859_1)))
                .hasMessageEndingWith("is damaged: " + error));
  }

  @Test
  void writerReplacesAFileOnlyWhenItIsComplete() throws IOException {
    Path file = Files.writeString(directory.resolve("dump.rdb"), "earlier");
    byte[] value = new RdbPayload().dump(new StringValue(new byte[] {'v'}));
    try (DumpWriter abandoned = new DumpWriter(file, TargetServer.REDIS_7_4)) {
      abandoned.key(new Key(0, new byte[1]), value, Entry.NO_EXPIRY);
    }
    assertThat(directory.toFile().list()).containsExactly("dump.rdb");
    assertThat(file).hasContent("earlier");

    try (DumpWriter writer = new DumpWriter(file, TargetServer.REDIS_7_4)) {
      writer.key(new Key(3, new byte[] {'k'}), value, 0x7000000000000001L);
      writer.commit();
    }
    byte[] written = Files.readAllBytes(file);
    assertThat(write("REDIS0010" + STRING)).hasBinaryContent(written);
  }

  /**
   * Written by Redis 8.8: a library, a stream after XNACK and XADD IDMP, a hash, a string and
   * arrays.
   */
  @Test
  void readsFileOfRedis88() throws IOException {
    Path file = directory.resolve("dump.rdb");
    try (InputStream hex =
        Objects.requireNonNull(getClass().getResourceAsStream("redis-8.8.dump"))) {
      Files.write(
          file,
          HexFormat.of().parseHex(new String(hex.readAllBytes(), ISO_8859_1).replace("\n", "")));
    }
    List<String> keys = new ArrayList<>();
    List<byte[]> payloads = read(file, keys);

    assertThat(keys)
        .map(key -> key.split(" ", -1)[0])
        .containsExactlyInAnyOrder("functions", "0/s", "0/h", "0/k", "0/arr", "0/a2");
    RdbPayload codec = new RdbPayload();
    StreamValue stream =
        (StreamValue)
            codec.restore(codec.dump(codec.restore(payloads.get(keys.indexOf("0/s ") - 1))));
    assertThat(stream.entries()).hasSize(3);
    assertThat(stream.groups().getFirst().pending())
        .map(each -> new String(each.getValue().consumer(), ISO_8859_1))
        .containsExactly("", "c");
    assertThatThrownBy(() -> codec.restore(payloads.get(keys.indexOf("0/arr ") - 1)))
        .isInstanceOf(UnsupportedRdbTypeException.class);
  }

  @Test
  void passesDataOfModulesAndHints() throws IOException {
    String module = "\u0007\u0001m\u0009\u0002\u0007\u0005\u0001x\u0004" + "\0".repeat(8) + "\0";
    String hints = "\u00f4\u0001\u0001\0\u00f7\u0009\u0002\u0001\0\u00f8\u0005\u00f9\u0005";
    List<String> keys = new ArrayList<>();
    read(write("REDIS0012" + hints + module + STRING), keys);
    assertThat(keys).containsExactly("0/m ", "3/k " + 0x7000000000000001L);
  }

  @Test
  void writesExpiringFieldsForValkey() {
    HashValue hash =
        new HashValue(
            List.of(
                new HashValue.Field(new byte[] {'a'}, new byte[] {'x'}, 5),
                new HashValue.Field(new byte[] {'b'}, new byte[] {'y'}, Entry.NO_EXPIRY)));
    assertThat(HexFormat.of().formatHex(new RdbPayload(80).dump(hash)))
        .startsWith("1602" + "016101780500000000000000" + "01620179ffffffffffffffff" + "5000");
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS_6, REDIS0009, false, 2",
    "VALKEY_8, REDIS0010, false, 1",
    "REDIS_7_4, REDIS0012, true, 1",
    "VALKEY_9, VALKEY080, true, 0"
  })
  void writerUsesTheEncodingsOfItsTarget(
      TargetServer target, String header, boolean keepsTtl, int warnings) throws IOException {
    Path file = directory.resolve("dump.rdb");
    HashValue hash =
        new HashValue(List.of(new HashValue.Field(new byte[1], new byte[1], 1L << 42)));
    try (DumpWriter writer = new DumpWriter(file, target)) {
      writer.key(new Key(0, new byte[1]), new RdbPayload().dump(hash), Entry.NO_EXPIRY);
      writer.functions(FunctionPayload.dump(List.of(new byte[1])));
      writer.commit();
      assertThat(writer.warnings()).hasSize(warnings);
    }
    assertThat(Files.readString(file, ISO_8859_1)).startsWith(header);
    RestoredValue loaded = new RdbPayload().restore(read(file, new ArrayList<>()).getFirst());
    assertThat(((HashValue) loaded).hasExpiries()).isEqualTo(keepsTtl);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void skipsTheEndMarkerOfADisklessTransfer(boolean hasChecksum) throws IOException {
    Path file = write("REDIS0011" + STRING);
    if (!hasChecksum) {
      Files.writeString(file, "REDIS0011" + STRING + "\377" + "\0".repeat(8), ISO_8859_1);
    }
    long checksum = DumpFile.open(file).checksum();
    Files.writeString(file, "0123456789abcdef0123".repeat(2), StandardOpenOption.APPEND);
    List<String> keys = new ArrayList<>();
    read(file, keys);
    assertThat(keys).containsExactly("3/k " + 0x7000000000000001L);
    assertThat(DumpFile.open(file).checksum()).isEqualTo(checksum);
  }

  /** The field a ends at 5, and b never: as a table, and as a listpack. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\26\1h\2\5\1a\1x\0\1b\1y",
        "\27\1h\27\27\0\0\0\6\0\201a\2\201x\2\5\1\201b\2\201y\2\0\1\377"
      })
  void readsExpiringFieldsOfTheReleaseCandidatesOfRedis74(String hash) throws IOException {
    List<byte[]> payloads = read(write("REDIS0012" + hash), new ArrayList<>());
    HashValue value = (HashValue) new RdbPayload().restore(payloads.getFirst());
    assertThat(value.fields().stream().map(HashValue.Field::expireAtMillis))
        .containsExactly(5L, Entry.NO_EXPIRY);
  }

  @Test
  void callsNoUnsupportedFileDamaged() throws IOException {
    Map.of(
            "VALKEY080\27\1k\1v", "RDB type 23 is not supported",
            "REDIS0012\310\377\377", "RDB type 200 is not supported",
            "REDIS0012\0\1k\307", "it has a record in a format that is not supported")
        .forEach((content, error) ->
            assertThatThrownBy(() -> DumpFile.open(write(content)))
                .hasMessageEndingWith("cannot be read: " + error));
    Path longer = Files.writeString(write("REDIS0011" + STRING), "more", StandardOpenOption.APPEND);
    assertThatThrownBy(() -> DumpFile.open(longer))
        .hasMessageEndingWith("cannot be read: 4 bytes of something else follow the dump");
  }
}
