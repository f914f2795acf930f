package dev.rondo.cluster.network.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReceiveBuffersTest {
  private static ByteBuf read() {
    return new ReceiveBuffers().newHandle().allocate(UnpooledByteBufAllocator.DEFAULT);
  }

  @AfterEach
  void endLoop() {
    FastThreadLocal.removeAll();
  }

  @Test
  void connectionsShareABufferOnlyWhileNoneKeepsIt() {
    ByteBuf kept = read().writeByte(1);
    read().writeByte(2).release();
    assertThat(kept.getByte(0)).isEqualTo((byte) 1);

    kept.release();
    ByteBuf next = read();
    assertThat(next).isSameAs(kept);
    assertThat(next.isReadable()).isFalse();
    next.release();
  }
}
