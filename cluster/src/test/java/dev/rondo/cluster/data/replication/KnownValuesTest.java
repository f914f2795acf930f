package dev.rondo.cluster.data.replication;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.request.coordinator.TestPeers;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownValuesTest {
  private static final String BODY = "b".repeat(128);
  private static final String OTHER = "c".repeat(128);

  private final KnownValues known = new KnownValues(List.of(bytes("a".repeat(128)), bytes(BODY)));

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private byte[] digests() {
    return ((ReadMessages.ReadRest) known.request(1, 1, TestPeers.key("k"))).digests();
  }

  @Test
  void hasFixedBytes() {
    byte[] row = bytes("<" + BODY + ">");

    byte[] shortened = KnownValues.shorten(row, List.of(bytes(BODY)), digests());

    assertThat(HexFormat.of().formatHex(digests()))
        .isEqualTo("6836cf13bac400e9105071cd6af4708470ae1c5307f5250d5cb9e40742ba9613");
    assertThat(HexFormat.of().formatHex(shortened)).isEqualTo("013c" + "01" + "013e");
    assertThat(known.restore(shortened)).isEqualTo(row);
  }

  @Test
  void keepsTheValuesThatTheReceiverLacks() {
    byte[] row = bytes(BODY + OTHER + BODY);

    byte[] shortened =
        KnownValues.shorten(row, List.of(bytes(BODY), bytes(OTHER), bytes(BODY)), digests());

    assertThat(shortened).hasSizeBetween(128, 140);
    assertThat(known.restore(shortened)).isEqualTo(row);
  }

  @Test
  void refusesAnIndexOfNoValue() {
    assertThatThrownBy(() -> known.restore(HexFormat.of().parseHex("013c02013e")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
