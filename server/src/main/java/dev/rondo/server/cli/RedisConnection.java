package dev.rondo.server.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.redis.ArrayRedisMessage;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.RedisArrayAggregator;
import io.netty.handler.codec.redis.RedisBulkStringAggregator;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisEncoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node that sends one batch of requests at a time: a minimal client with Netty's
 * codec for Redis. Not thread-safe.
 */
final class RedisConnection implements AutoCloseable {
  /** The maximum length of an array; larger than the number of slots. */
  private static final int MAX_ITEMS = 1 << 16;

  /** The maximum nesting depth of arrays. */
  private static final int MAX_DEPTH = 8;

  private final String node;
  private final Duration timeout;
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Conversation conversation = new Conversation();

  private RedisConnection(String node, Duration timeout) {
    this.node = node;
    this.timeout = timeout;
  }

  /**
   * Connects.
   *
   * @param tls encrypts the connection; null for none
   * @param timeout for connecting, and for the answers to each batch
   * @throws IOException when there is no connection in time
   */
  static RedisConnection open(String host, int port, @Nullable SslContext tls, Duration timeout)
      throws IOException, InterruptedException {
    RedisConnection connection = new RedisConnection(host + ":" + port, timeout);
    try {
      connection.connect(host, port, tls);
      return connection;
    } catch (IOException | InterruptedException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private void connect(String host, int port, @Nullable SslContext tls)
      throws IOException, InterruptedException {
    CompletableFuture<List<RedisValue>> connected = new CompletableFuture<>();
    new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                if (tls != null) {
                  channel.pipeline().addLast(tls.newHandler(channel.alloc()));
                }
                channel
                    .pipeline()
                    .addLast(
                        new RedisDecoder(),
                        new RedisBulkStringAggregator(),
                        new RedisArrayAggregator(MAX_ITEMS, MAX_DEPTH),
                        new RedisEncoder(),
                        conversation);
              }
            })
        .connect(host, port)
        .addListener(
            future -> {
              if (future.isSuccess()) {
                connected.complete(List.of());
              } else {
                connected.completeExceptionally(future.cause());
              }
            });
    await(connected);
  }

  /**
   * Sends requests at once and waits for their answers.
   *
   * @param requests each as its words, as bytes
   * @return an answer to each
   * @throws IOException when one is not answered in time, or with an error
   */
  List<RedisValue> ask(List<List<byte[]>> requests) throws IOException, InterruptedException {
    CompletableFuture<List<RedisValue>> answer = new CompletableFuture<>();
    loop.execute(() -> conversation.send(requests, answer));
    return await(answer);
  }

  private List<RedisValue> await(CompletableFuture<List<RedisValue>> answer)
      throws IOException, InterruptedException {
    try {
      return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(node + ": " + cause.getMessage(), e);
    } catch (TimeoutException e) {
      throw new IOException(node + ": no answer within " + timeout.toMillis() + " ms", e);
    }
  }

  /** The words of a request as they are sent. */
  static List<byte[]> words(List<String> words) {
    return words.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
  }

  @Override
  public void close() {
    if (loop.isShuttingDown()) {
      return;
    }
    // a loop that is shut down at the wrong moment leaves its channels open
    var unusedClose = loop.submit(conversation::close).awaitUninterruptibly(1, TimeUnit.SECONDS);
    var unused =
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
  }

  /** Sends batches and collects their answers; on the event loop. */
  private static final class Conversation extends SimpleChannelInboundHandler<RedisMessage> {
    private @Nullable ChannelHandlerContext context;
    private CompletableFuture<List<RedisValue>> answer = new CompletableFuture<>();
    private List<RedisValue> answers = new ArrayList<>();
    private int wanted;

    void send(List<List<byte[]>> requests, CompletableFuture<List<RedisValue>> whenAnswered) {
      answer = whenAnswered;
      answers = new ArrayList<>();
      wanted = requests.size();
      ChannelHandlerContext open = context;
      if (open == null) {
        answer.completeExceptionally(new IOException("the connection was closed"));
        return;
      }
      for (List<byte[]> request : requests) {
        List<RedisMessage> words = new ArrayList<>();
        for (byte[] word : request) {
          words.add(new FullBulkStringRedisMessage(Unpooled.wrappedBuffer(word)));
        }
        open.write(new ArrayRedisMessage(words))
            .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
      }
      open.flush();
    }

    void close() {
      if (context != null) {
        var unused = context.close();
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext active) {
      context = active;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext from, RedisMessage message) {
      try {
        answers.add(valueOf(message));
      } catch (IOException e) {
        answer.completeExceptionally(e);
      }
      if (answers.size() == wanted) {
        answer.complete(List.copyOf(answers));
      }
    }

    private static RedisValue valueOf(RedisMessage message) throws IOException {
      if (message instanceof ErrorRedisMessage error) {
        throw new IOException(error.content());
      } else if (message instanceof SimpleStringRedisMessage text) {
        return new RedisValue.Text(text.content());
      } else if (message instanceof IntegerRedisMessage number) {
        return new RedisValue.Whole(number.value());
      } else if (message instanceof FullBulkStringRedisMessage bulk) {
        return bulk.isNull()
            ? new RedisValue.Nil()
            : new RedisValue.Text(bulk.content().toString(StandardCharsets.UTF_8));
      } else if (message instanceof ArrayRedisMessage array) {
        return array.isNull() ? new RedisValue.Nil() : itemsOf(array);
      }
      throw new IOException("unexpected answer: " + message);
    }

    private static RedisValue itemsOf(ArrayRedisMessage array) throws IOException {
      List<RedisValue> items = new ArrayList<>();
      for (RedisMessage child : array.children()) {
        items.add(valueOf(child));
      }
      return new RedisValue.Items(items);
    }

    @Override
    public void channelInactive(ChannelHandlerContext inactive) {
      context = null;
      answer.completeExceptionally(new IOException("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
      answer.completeExceptionally(cause);
    }
  }
}
