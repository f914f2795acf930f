package dev.rondo.server.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.resp.RequestEncoder;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import io.netty.handler.codec.redis.ArrayHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A blocking, pipelined connection to a server. Replies are read one at a time, and a large value
 * is in memory only once. Not thread-safe, except for {@link #close}.
 */
public final class RedisConnection implements Closeable {

  private static final int MAX_DEPTH = 32;
  private static final int UNKNOWN = -1;

  private final ServerAddress address;
  private final BlockingChannel link;
  private final OutputStream out;

  private boolean isLoginUnanswered;
  private int selected = UNKNOWN;

  private RedisConnection(ServerAddress address) throws IOException {
    this.address = address;
    this.link = new BlockingChannel(address);
    this.out = new BufferedOutputStream(link, BlockingChannel.PART_BYTES);
  }

  /**
   * Connects. The login leaves with the first requests, and its failure is that of the first read.
   */
  public static RedisConnection open(ServerAddress address) throws IOException {
    return open(address, false);
  }

  /**
   * Connects to a server.
   *
   * @param isReserved whether to ask Rondo for a connection beyond {@code maxclients}
   */
  public static RedisConnection open(ServerAddress address, boolean isReserved) throws IOException {
    RedisConnection connection = new RedisConnection(address);
    if (isReserved) {
      connection.send(new byte[0][]);
    }
    if (!address.password().isEmpty()) {
      connection.logIn();
    }
    return connection;
  }

  /** Connects, and checks that the server accepts this client, even if it is cut off. */
  public static RedisConnection openAndPing(ServerAddress address) throws IOException {
    RedisConnection connection = open(address);
    try {
      connection.exchange(List.of(words(List.of("PING"))));
      return connection;
    } catch (IOException | RuntimeException e) {
      if (e instanceof ServerErrorException error && error.isClusterDown()) {
        return connection;
      }
      connection.close();
      throw e;
    }
  }

  private void logIn() throws IOException {
    isLoginUnanswered = true;
    if (address.user().isEmpty()) {
      send("AUTH", address.password());
    } else {
      send("AUTH", address.user(), address.password());
    }
  }

  /** The words of a request as they are sent. */
  public static List<byte[]> words(List<String> words) {
    return words.stream().map(word -> word.getBytes(UTF_8)).toList();
  }

  /**
   * Sends requests at once, and returns an answer to each.
   *
   * @throws ServerErrorException for the first error among the answers, with the server's name
   */
  public List<RedisValue> ask(List<List<byte[]>> requests)
      throws IOException, InterruptedException {
    try {
      return exchange(requests);
    } catch (InterruptedIOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException(e.getMessage());
      }
      throw e;
    }
  }

  private List<RedisValue> exchange(List<List<byte[]>> requests) throws IOException {
    for (List<byte[]> request : requests) {
      send(request.toArray(byte[][]::new));
    }
    flush();
    List<RedisValue> answers = new ArrayList<>();
    while (answers.size() < requests.size()) {
      answers.add(read());
    }
    for (RedisValue answer : answers) {
      throwIfError(answer);
    }
    return answers;
  }

  /** Fails with the server's name if an answer is an error. */
  public void throwIfError(RedisValue answer) throws ServerErrorException {
    if (answer instanceof RedisValue.Failure failure) {
      throw new ServerErrorException(failure.message(), address);
    }
  }

  /**
   * Sends a request and waits for its answer, when no other one is expected.
   *
   * @throws ServerErrorException when it is an error
   */
  public RedisValue call(String... words) throws IOException {
    send(words);
    flush();
    return read().orThrow();
  }

  /** Changes the database, if another one is selected, when no answer is expected. */
  public void select(int database) throws IOException {
    if (selected != database) {
      exchange(List.of(words(List.of("SELECT", Integer.toString(database)))));
      selected = database;
    }
  }

  /** As {@link #send(byte[][])}, with words in UTF-8. */
  public void send(String... words) throws IOException {
    send(words(List.of(words)).toArray(byte[][]::new));
  }

  /** Adds a request to those that leave with {@link #flush} at the latest. */
  public void send(byte[]... words) throws IOException {
    RequestEncoder.<IOException>encode(words, out::write);
  }

  /** Sends all requests. */
  public void flush() throws IOException {
    out.flush();
  }

  /** Waits for the next answer, which may be an error. */
  public RedisValue read() throws IOException {
    if (isLoginUnanswered) {
      isLoginUnanswered = false;
      throwIfError(read(0));
    }
    return read(0);
  }

  private RedisValue read(int depth) throws IOException {
    RedisMessage message = link.read();
    return switch (message) {
      case BulkStringHeaderRedisMessage header -> readBulk(header.bulkStringLength());
      case FullBulkStringRedisMessage nothing ->
          nothing.isNull() ? new RedisValue.Nil() : new RedisValue.Text("");
      case SimpleStringRedisMessage text -> new RedisValue.Text(text.content());
      case IntegerRedisMessage number -> new RedisValue.Whole(number.value());
      // tools print errors, and the one for an unknown command quotes keys and values
      case ErrorRedisMessage error ->
          new RedisValue.Failure(error.content().split(", with args beginning with", 2)[0]);
      case ArrayHeaderRedisMessage array when depth < MAX_DEPTH ->
          array.isNull() ? new RedisValue.Nil() : readItems(array.length(), depth + 1);
      default -> throw new IOException(address + ": unexpected answer: " + message);
    };
  }

  private RedisValue readBulk(int length) throws IOException {
    byte[] bytes = new byte[length];
    for (int filled = 0; ; ) {
      BlockingChannel.Part part = (BlockingChannel.Part) link.read();
      System.arraycopy(part.bytes(), 0, bytes, filled, part.bytes().length);
      filled += part.bytes().length;
      if (part.isLast()) {
        return new RedisValue.Text(bytes);
      }
    }
  }

  private RedisValue readItems(long count, int depth) throws IOException {
    List<RedisValue> items = new ArrayList<>();
    while (items.size() < count) {
      items.add(read(depth));
    }
    return new RedisValue.Items(items);
  }

  /** Disables the timeout. */
  public void waitForever() {
    link.waitForever();
  }

  @Override
  public void close() {
    link.close();
  }
}
