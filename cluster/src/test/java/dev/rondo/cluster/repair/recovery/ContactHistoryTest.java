package dev.rondo.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class ContactHistoryTest {
  private static final byte[] FILE =
      HexFormat.of()
          .parseHex(
              "01010003683a39" + "00000000000000020000000000000003000000000000000401" + "5467c2c1");

  @Test
  void hasFixedBytes() {
    ContactHistory history = new ContactHistory();
    history.wentBack = true;
    history.address = new NodeAddress("h", 9);
    ContactHistory.Row row = history.of(new NodeId(2));
    row.told = 3;
    row.heard = 4;
    row.isUnmerged = true;

    assertThat(history.encode()).isEqualTo(FILE);
    assertThat(ContactHistory.decode(FILE).encode()).isEqualTo(FILE);
  }

  @Test
  void refusesDamagedFiles() {
    for (int i = 0; i < FILE.length; i++) {
      byte[] flipped = FILE.clone();
      flipped[i] ^= 1;
      byte[] cut = Arrays.copyOf(FILE, i);
      assertThatIllegalArgumentException().isThrownBy(() -> ContactHistory.decode(flipped));
      assertThatIllegalArgumentException().isThrownBy(() -> ContactHistory.decode(cut));
    }
  }
}
