package dev.rondo.cluster.network.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * Lets all connections of an event loop read into one buffer. The buffer stays in the CPU cache,
 * and is so large that few frames arrive in two pieces.
 */
final class ReceiveBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int BYTES = 128 << 10;

  /** The reads of one connection before the loop serves others. */
  private static final int MAX_READS = 8;

  private static final FastThreadLocal<ByteBuf> OF_LOOP =
      new FastThreadLocal<>() {
        @Override
        protected ByteBuf initialValue() {
          return Unpooled.directBuffer(BYTES, BYTES);
        }

        @Override
        protected void onRemoval(ByteBuf buffer) {
          buffer.release();
        }
      };

  ReceiveBuffers() {
    super(MAX_READS);
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return BYTES;
      }

      // Returns the shared buffer, unless a handshake or TLS still keeps it to wait for more bytes.
      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        ByteBuf shared = OF_LOOP.get();
        return shared.refCnt() == 1 ? shared.clear().retain() : allocator.ioBuffer(BYTES / 8);
      }
    };
  }
}
