package dev.rondo.storage.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes are a format on disk: they must not change. */
class StreamFormatTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final StreamId ID = new StreamId(0x0102, -2);
  private static final String ID_HEX = "0000000000000102" + "fffffffffffffffe";

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void goldenKeys() {
    byte[] group = bytes("grp");
    assertThat(HEX.formatHex(StreamKeys.metadata())).isEqualTo("73");
    assertThat(HEX.formatHex(StreamKeys.entry(ID))).isEqualTo("65" + ID_HEX);
    assertThat(HEX.formatHex(StreamKeys.group(group))).isEqualTo("67" + "677270");
    assertThat(HEX.formatHex(StreamKeys.consumer(group, bytes("c"))))
        .isEqualTo("63" + "03677270" + "63");
    assertThat(HEX.formatHex(StreamKeys.pending(group, ID))).isEqualTo("70" + "03677270" + ID_HEX);
    assertThat(HEX.formatHex(StreamKeys.owned(group, bytes("c"), ID)))
        .isEqualTo("6f" + "03677270" + "0163" + ID_HEX);
    assertThat(StreamKeys.id(StreamKeys.owned(group, bytes("c"), ID))).isEqualTo(ID);
    assertThat(StreamKeys.groupName(StreamKeys.group(group))).isEqualTo(group);
    assertThat(StreamKeys.consumerName(StreamKeys.consumer(group, bytes("c")), group))
        .isEqualTo(bytes("c"));
  }

  @Test
  void goldenValues() {
    StreamId low = new StreamId(1, 2);
    String lowHex = "0000000000000001" + "0000000000000002";
    assertThat(HEX.formatHex(new StreamMetadata(ID, 258, low).encode()))
        .isEqualTo(ID_HEX + "0000000000000102" + lowHex);
    assertThat(HEX.formatHex(new StreamGroup(low, StreamGroup.UNKNOWN).encode()))
        .isEqualTo(lowHex + "ffffffffffffffff");
    assertThat(HEX.formatHex(new StreamConsumer(258, StreamConsumer.NEVER).encode()))
        .isEqualTo("0000000000000102" + "ffffffffffffffff");
    assertThat(HEX.formatHex(new StreamDelivery(258, 300, bytes("c")).encode()))
        .isEqualTo("0000000000000102" + "ac02" + "63");
    assertThat(
            HEX.formatHex(
                StreamFields.encode(List.of(bytes("f"), bytes("v"), new byte[0], bytes("ww")))))
        .isEqualTo("02" + "0166" + "0176" + "00" + "027777");
  }

  @Test
  void encodedValuesAreDecoded() {
    StreamMetadata metadata = new StreamMetadata(ID, 7, StreamId.MAX);
    assertThat(StreamMetadata.decode(metadata.encode())).isEqualTo(metadata);
    StreamGroup group = new StreamGroup(ID, 9);
    assertThat(StreamGroup.decode(group.encode())).isEqualTo(group);
    StreamConsumer consumer = new StreamConsumer(5, 4);
    assertThat(StreamConsumer.decode(consumer.encode())).isEqualTo(consumer);
    StreamDelivery delivery =
        StreamDelivery.decode(new StreamDelivery(-5, 0, bytes("name")).encode());
    assertThat(delivery.deliveredMillis()).isEqualTo(-5);
    assertThat(delivery.deliveries()).isZero();
    assertThat(delivery.consumer()).isEqualTo(bytes("name"));
    List<byte[]> fields = List.of(bytes("f"), new byte[300]);
    byte[] stored = StreamFields.encode(fields);
    assertThat(StreamFields.count(stored)).isEqualTo(2);
    assertThat(StreamFields.decode(stored)).usingRecursiveComparison().isEqualTo(fields);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "00", "0101", "02016601760166", "ff", "01ff7f"})
  void bytesThatAreNoValue(String hex) {
    byte[] stored = HEX.parseHex(hex);
    List<Function<byte[], Object>> decoders =
        List.of(
            StreamMetadata::decode,
            StreamGroup::decode,
            StreamConsumer::decode,
            StreamDelivery::decode);
    for (Function<byte[], Object> decoder : decoders) {
      assertThatThrownBy(() -> decoder.apply(stored)).isInstanceOf(StoreException.class);
    }
    if (!hex.equals("00")) {
      assertThatThrownBy(() -> StreamFields.decode(stored)).isInstanceOf(StoreException.class);
    }
    assertThatThrownBy(() -> StreamKeys.id(stored)).isInstanceOf(StoreException.class);
  }

  @Test
  void ascendingKeysAreAscendingIds() {
    Random random = new Random(RandomSeed.get());
    List<StreamId> ids = new ArrayList<>(List.of(StreamId.MIN, StreamId.MAX));
    for (int i = 0; i < 200; i++) {
      ids.add(new StreamId(random.nextLong() >> random.nextInt(64), random.nextLong()));
    }
    List<StreamId> byKey = new ArrayList<>(ids);
    byKey.sort((a, b) -> Arrays.compareUnsigned(StreamKeys.entry(a), StreamKeys.entry(b)));
    Collections.sort(ids);
    assertThat(byKey).isEqualTo(ids);
    assertThat(ids).startsWith(StreamId.MIN).endsWith(StreamId.MAX);
  }

  @ParameterizedTest
  @CsvSource({
    "0-0, 0-1, ",
    "5-18446744073709551615, 6-0, 5-18446744073709551614",
    "6-0, 6-1, 5-18446744073709551615",
    "18446744073709551615-18446744073709551615, , 18446744073709551615-18446744073709551614",
    "9223372036854775808-7, 9223372036854775808-8, 9223372036854775808-6",
  })
  void neighbours(String id, String next, String previous) {
    String[] parts = id.split("-", -1);
    StreamId parsed =
        new StreamId(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
    assertThat(parsed).hasToString(id);
    assertThat(parsed.nextOrNull() + "").isEqualTo(next + "");
    assertThat(parsed.previousOrNull() + "").isEqualTo(previous + "");
  }

  /** A group whose name begins with another's is not among that one's. */
  @Test
  void prefixesSeparateGroups() {
    byte[] prefix = StreamKeys.pending(bytes("g"));
    byte[] end = StreamKeys.endOf(prefix);
    for (byte[] inside : List.of(StreamKeys.pending(bytes("g"), ID), prefix)) {
      assertThat(Arrays.compareUnsigned(inside, prefix)).isNotNegative();
      assertThat(Arrays.compareUnsigned(inside, end)).isNegative();
    }
    for (byte[] outside :
        List.of(
            StreamKeys.pending(bytes("gg"), ID),
            StreamKeys.pending(bytes(""), ID),
            StreamKeys.owned(bytes("g"), bytes("c"), ID),
            StreamKeys.metadata())) {
      boolean isInside =
          Arrays.compareUnsigned(outside, prefix) >= 0 && Arrays.compareUnsigned(outside, end) < 0;
      assertThat(isInside).isFalse();
    }
    assertThat(HEX.formatHex(StreamKeys.endOf(HEX.parseHex("6501ffff")))).isEqualTo("6502");
  }
}
