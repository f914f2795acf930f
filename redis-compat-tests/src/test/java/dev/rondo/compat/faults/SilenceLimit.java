package dev.rondo.compat.faults;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose node leaves a request unanswered. Lettuce asks the sentinels only when
 * a connection breaks, and a paused machine breaks none.
 */
public final class SilenceLimit extends ChannelDuplexHandler {
  private final Duration limit;
  private @Nullable Future<?> closing;

  private SilenceLimit(Duration limit) {
    this.limit = limit;
  }

  /** Gives each of Lettuce's connections this limit. */
  public static NettyCustomizer of(Duration limit) {
    return new NettyCustomizer() {
      @Override
      public void afterChannelInitialized(Channel channel) {
        channel.pipeline().addFirst(new SilenceLimit(limit));
      }
    };
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Lettuce notices the closed connection
  public void write(ChannelHandlerContext context, Object request, ChannelPromise promise)
      throws Exception {
    if (closing == null) {
      Runnable close = context::close;
      closing = context.executor().schedule(close, limit.toMillis(), MILLISECONDS);
    }
    super.write(context, request, promise);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object reply) {
    if (closing != null) {
      closing.cancel(false);
      closing = null;
    }
    context.fireChannelRead(reply);
  }
}
