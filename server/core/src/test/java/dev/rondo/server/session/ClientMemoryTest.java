package dev.rondo.server.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.rondo.resp.ReplyMemoryException;
import org.junit.jupiter.api.Test;

class ClientMemoryTest {
  private static final int MB = 1 << 20;

  private final ClientMemory memory = new ClientMemory(8 * MB, MB);

  @Test
  void largeHolderLeavesRoomForSmallOnes() {
    Charge large = memory.forRequests();
    assertThat(large.tryReserve(8 * MB + 1)).isFalse();
    assertThat(large.tryReserve(8 * MB)).isTrue();
    assertThat(large.tryReserve(1)).isFalse();
    for (int i = 0; i < 4; i++) {
      assertThat(memory.forRequests().tryReserve(MB / 4)).isTrue();
    }
    assertThat(memory.forRequests().tryReserve(1)).isFalse();
    assertThat(memory.heldBytes()).isEqualTo(9 * MB);
  }

  @Test
  void scriptThatGrowsInStepsLeavesRoomForSmallHolders() {
    for (int i = 0; i < 64; i++) {
      assertThat(memory.holdChanges(MB / 16)).isTrue();
    }
    assertThat(memory.holdChanges(MB / 16)).isFalse();
    assertThat(memory.forRequests().tryReserve(MB / 4)).isTrue();
  }

  @Test
  void stateLeavesHalfForRequests() {
    assertThat(memory.forState().tryReserve(4 * MB)).isTrue();
    assertThat(memory.forState().tryReserve(MB)).isFalse();
    assertThat(memory.forRequests().tryReserve(4 * MB)).isTrue();
  }

  @Test
  void smallRequestsDoNotTouchTheAccount() {
    Charge charge = memory.forRequests();
    charge.add(Charge.UNCOUNTED_BYTES);
    assertThat(memory.heldBytes()).isZero();
    charge.add(1);
    assertThat(memory.heldBytes()).isEqualTo(Charge.UNCOUNTED_BYTES + 1);
    charge.release(1);
    charge.release(Charge.UNCOUNTED_BYTES);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void closedChargeCountsNothing() {
    Charge charge = memory.forState();
    assertThat(charge.tryReserve(MB)).isTrue();
    charge.close();
    charge.release(MB);
    assertThat(charge.tryReserve(2 * MB)).isTrue();
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void arrayInManyRepliesCountsOnceWithItsWholeRegions() {
    byte[] value = new byte[5 * MB + 1];
    memory.begin(value);
    memory.requireRoom(value);
    memory.begin(value);
    assertThat(memory.heldBytes()).isEqualTo(6 * MB);
    assertThatExceptionOfType(ReplyMemoryException.class)
        .isThrownBy(() -> memory.requireRoom(new byte[4 * MB]));
    memory.end(value);
    memory.end(value);
    assertThat(memory.heldBytes()).isZero();
  }
}
