package dev.rondo.storage.compression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.SimilarValues;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DictionariesTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final Key KEY = key("session:1");
  private static final String TEXT = "the same few words are in every session of this application";
  private static final String FILE = "71aa36670100000007";
  private static final String BODY = "8000073c18358e2f0d000045000008210100f0920202";

  @TempDir Path directory;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static Key key(String name) {
    return new Key(0, bytes(name));
  }

  private static byte[] value(int number) {
    return bytes(SimilarValues.of(0, number));
  }

  private static BitSet database(int id) {
    return BitSet.valueOf(new long[] {1L << id});
  }

  private static Dictionaries.Sample sample(IntFunction<byte[]> value) {
    return new Dictionaries.Sample(IntStream.range(0, 100).mapToObj(value).toList(), database(0));
  }

  private Dictionaries open() {
    return new Dictionaries(new DictionaryDirectory(directory));
  }

  private Dictionaries learned() {
    Dictionaries dictionaries = open();
    assertThat(dictionaries.learn(() -> sample(DictionariesTest::value), true)).isTrue();
    return dictionaries;
  }

  @Test
  void bytesOfFilesAndBodiesAreFixed() throws IOException {
    new DictionaryDirectory(directory).save(7, bytes(TEXT));
    for (String copy : List.of("00000007.a", "00000007.b")) {
      assertThat(directory.resolve("dictionaries").resolve(copy))
          .hasBinaryContent(HEX.parseHex(FILE + HEX.formatHex(bytes(TEXT))));
    }
    try (Dictionaries dictionaries = open()) {
      assertThat(dictionaries.plain(HEX.parseHex(BODY))).isEqualTo(bytes(TEXT + "!"));
    }
    assertThat(CompressedBody.decode(ByteCursor.wrap(HEX.parseHex(BODY))).encode())
        .isEqualTo(HEX.parseHex(BODY));
  }

  @Test
  void anotherDictionaryWithTheSameIdGivesNoBytes() throws IOException {
    new DictionaryDirectory(directory).save(7, bytes(TEXT.replace("few", "new")));
    try (Dictionaries dictionaries = open()) {
      assertThat(dictionaries.plain(HEX.parseHex(BODY))).isNull();
    }
  }

  @Test
  void aCopyThatCannotBeOpenedIsReplacedIfTheOtherIsIntact() throws IOException {
    learned().close();
    Path first = directory.resolve("dictionaries/00000001.a");
    Path second = first.resolveSibling("00000001.b");
    Files.delete(first);
    Files.createSymbolicLink(first, first);
    try (Dictionaries dictionaries = open()) {
      dictionaries.repair();
    }
    assertThat(first).hasSameBinaryContentAs(second);

    Files.delete(first);
    Files.delete(second);
    Files.createSymbolicLink(first, first);
    assertThatThrownBy(this::open).hasMessageContaining("cannot read a compression dictionary");
  }

  @Test
  void noFlippedBitGivesWrongBytes() {
    try (Dictionaries dictionaries = learned()) {
      byte[] stored = Objects.requireNonNull(dictionaries.recompress(KEY, value(500)));
      assertThat(stored).hasSizeLessThan(200);
      for (int bit = Short.SIZE; bit < Byte.SIZE * stored.length; bit++) {
        byte[] corrupt = stored.clone();
        corrupt[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        try {
          assertThat(dictionaries.plain(corrupt)).isIn(null, value(500));
        } catch (StoreException refused) {
          assertThat(refused.kind()).isEqualTo(StoreException.Kind.CORRUPT);
        }
      }
      assertThat(dictionaries.plain(stored)).isEqualTo(value(500));
    }
  }

  @Test
  void decompressionStopsAtTheStoredLength() {
    try (Dictionaries dictionaries = learned()) {
      byte[] stored =
          Objects.requireNonNull(dictionaries.recompress(KEY, bytes("x".repeat(16_000))));
      CompressedBody body = CompressedBody.decode(ByteCursor.wrap(stored));
      byte[] into = new byte[16_000];

      assertThat(
              dictionaries.decompress(
                  new CompressedBody(1, 100, body.checksum(), body.frame()), into))
          .isFalse();
      assertThat(Arrays.copyOfRange(into, 100, into.length)).containsOnly(0);
      assertThatThrownBy(
              () -> dictionaries.plain(new CompressedBody(1, 1 << 30, 0, body.frame()).encode()))
          .isInstanceOf(StoreException.class);
    }
  }

  @Test
  void learnsNothingFromRandomValuesOrFromMoreOfTheSame() {
    try (Dictionaries dictionaries = learned()) {
      assertThat(dictionaries.learn(() -> sample(i -> SimilarValues.noise(i, 1000)), false))
          .isFalse();
      assertThat(dictionaries.learn(() -> sample(i -> value(i + 100)), true)).isFalse();
      assertThat(dictionaries.count()).isEqualTo(1);
    }
  }

  @Test
  void servesMoreThreadsThanThereAreContexts() {
    try (Dictionaries dictionaries = learned()) {
      IntFunction<Runnable> client =
          first ->
              () -> {
                for (int i = first; i < first + 100; i++) {
                  byte[] stored = Objects.requireNonNull(dictionaries.recompress(KEY, value(i)));
                  assertThat(stored).hasSizeLessThan(200);
                  assertThat(dictionaries.plain(stored)).isEqualTo(value(i));
                }
              };
      IntStream.range(0, 32 + 2 * Runtime.getRuntime().availableProcessors())
          .mapToObj(i ->
              CompletableFuture.runAsync(client.apply(100 * i), task -> new Thread(task).start()))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @Test
  void learnsFromIdenticalValues() {
    try (Dictionaries dictionaries = open()) {
      assertThat(dictionaries.learn(() -> sample(_ -> new byte[300]), true)).isTrue();
      assertThat(dictionaries.recompress(KEY, new byte[300])).hasSizeLessThan(40);
    }
  }

  @Test
  void aKindThatDoesNotShrinkIsSeldomTriedAndOthersStillAre() {
    try (Dictionaries dictionaries = learned()) {
      for (int i = 0; i < AttemptFilter.MAX_FAILURES; i++) {
        byte[] noise = SimilarValues.noise(i, 1000);
        assertThat(dictionaries.recompress(key("blob:" + i), noise)).isEqualTo(noise);
      }
      for (int i = 1; i < AttemptFilter.PROBE_INTERVAL; i++) {
        assertThat(dictionaries.recompress(key("blob:" + i), value(i)))
            .as("not tried")
            .isEqualTo(value(i));
        assertThat(dictionaries.recompress(KEY, value(i))).hasSizeLessThan(200);
      }
      assertThat(dictionaries.recompress(key("blob:probe"), value(1))).hasSizeLessThan(200);
      assertThat(dictionaries.recompress(key("blob:next"), value(2))).hasSizeLessThan(200);
    }
  }

  @Test
  void aDictionaryIsNotUsedIfItsSampleWasFlushedDuringTheTraining() {
    try (Dictionaries dictionaries = open()) {
      Supplier<Dictionaries.Sample> overtaken =
          () -> {
            dictionaries.flushed(database(0));
            return sample(DictionariesTest::value);
          };
      assertThat(dictionaries.learn(overtaken, true)).isFalse();
      assertThat(dictionaries.hasCurrent()).isFalse();
    }
  }

  @Test
  void aDictionaryIsNotUsedUnlessBothCopiesAreWritten() throws IOException {
    Files.createDirectories(directory.resolve("dictionaries/00000001.b.new"));
    try (Dictionaries dictionaries = open()) {
      assertThatThrownBy(() -> dictionaries.learn(() -> sample(DictionariesTest::value), true))
          .hasMessageContaining("cannot write a compression dictionary");
      assertThat(dictionaries.recompress(KEY, value(1))).isEqualTo(value(1));
      assertThat(dictionaries.retired()).containsExactly(1);
    }
  }
}
