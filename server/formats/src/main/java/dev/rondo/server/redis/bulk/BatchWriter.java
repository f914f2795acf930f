package dev.rondo.server.redis.bulk;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pipelines idempotent single-key commands, which Rondo runs concurrently. It reads replies only to
 * make room in a bounded window, so the destination works while the source is being read.
 *
 * <p>After a transient error or a lost connection, the affected commands are retried. A key has at
 * most one command in flight, so a retry never overtakes a later write. Not thread-safe, and not
 * usable after an exception.
 */
public final class BatchWriter {
  /** Twice what a node runs at once for a connection. */
  static final int MAX_COMMANDS = 2_048;

  static final long MAX_BYTES = 4 << 20;

  /**
   * A server closes the connection on a request above its size limit, which is at least this. Such
   * a request is sent alone, so that the failure is attributed to it.
   */
  static final long LARGE_BYTES = 1 << 20;

  private static final int MAX_LARGE_ATTEMPTS = 3;

  /** Receives the final reply to a command, during a later call of the writer. */
  public interface ReplyHandler {
    /**
     * Must not call the writer.
     *
     * @param reply a success or a permanent error
     * @param mayHaveRunBefore whether an earlier attempt has an unknown outcome
     * @throws IOException to end the load
     */
    void accept(RedisValue reply, boolean mayHaveRunBefore) throws IOException;
  }

  private static final class Request {
    final Key key;
    final byte[][] command;
    final ReplyHandler handler;
    final long bytes;
    boolean mayHaveRun;
    int lostConnections;

    Request(Key key, byte[][] command, ReplyHandler handler) {
      this.key = key;
      this.command = command;
      this.handler = handler;
      long sum = 0;
      for (byte[] word : command) {
        sum += word.length;
      }
      this.bytes = sum;
    }
  }

  private final BatchTarget destination;
  private final RetryPolicy retries;
  private final Deque<Request> inFlight = new ArrayDeque<>();
  private final List<Request> failed = new ArrayList<>();

  /** The keys and the size of all requests that are in flight or have failed. */
  private final Set<Key> keys = new HashSet<>();

  private long bytes;

  /** Why the latest of the failed requests has failed; null if there are none. */
  private @Nullable IOException failure;

  /**
   * @param destination which nothing else may use while commands are in flight
   */
  public BatchWriter(BatchTarget destination, RetryPolicy retries) {
    this.destination = destination;
    this.retries = retries;
  }

  /**
   * Sends a command, after waiting for room in the window.
   *
   * @param key selects the server and the database
   * @throws IOException from a handler, or if the destination has failed for too long
   */
  public void write(Key key, ReplyHandler handler, byte[]... command) throws IOException {
    Request request = new Request(key, command, handler);
    boolean isLarge = request.bytes >= LARGE_BYTES;
    if (isLarge || keys.contains(key)) {
      drain();
    } else if (keys.size() >= MAX_COMMANDS || bytes + request.bytes > MAX_BYTES) {
      receiveUntil(MAX_COMMANDS * 3 / 4, MAX_BYTES - LARGE_BYTES);
    }
    keys.add(key);
    bytes += request.bytes;
    send(request);
    if (isLarge || failure != null) {
      drain();
    }
  }

  /** Returns when all commands have been answered. */
  public void drain() throws IOException {
    receiveUntil(0, 0);
  }

  private void receiveUntil(int maxCommands, long maxBytes) throws IOException {
    flush();
    while (keys.size() > maxCommands || bytes > maxBytes || failure != null) {
      if (!inFlight.isEmpty()) {
        receive();
      } else if (failure != null) {
        retry(failure);
      }
    }
  }

  private void retry(IOException cause) throws IOException {
    List<Request> again = List.copyOf(failed);
    failed.clear();
    failure = null;
    if (again.getFirst().lostConnections == MAX_LARGE_ATTEMPTS) {
      complete(again.getFirst(), new RedisValue.Failure("ERR " + cause.getMessage()));
      return;
    }
    retries.afterFailure(cause);
    for (Request request : again) {
      if (failure == null) {
        send(request);
      } else {
        failed.add(request);
      }
    }
    flush();
  }

  private void send(Request request) {
    try {
      destination.connect(request.key);
    } catch (IOException e) {
      failed.add(request);
      failure = e;
      return;
    }
    inFlight.add(request);
    try {
      destination.send(request.key, request.command);
    } catch (IOException e) {
      connectionLost(e);
    }
  }

  private void flush() {
    try {
      destination.flush();
    } catch (IOException e) {
      connectionLost(e);
    }
  }

  private void receive() throws IOException {
    RedisValue reply;
    try {
      reply = destination.read(inFlight.element().key);
    } catch (IOException e) {
      connectionLost(e);
      return;
    }
    Request request = inFlight.remove();
    if (reply instanceof RedisValue.Failure error
        && ServerErrorException.isTransient(error.message())) {
      request.mayHaveRun |= ServerErrorException.codeOf(error.message()).equals("TIMEOUT");
      failed.add(request);
      failure = new ServerErrorException(error.message());
    } else {
      complete(request, reply);
    }
  }

  private void complete(Request request, RedisValue reply) throws IOException {
    keys.remove(request.key);
    bytes -= request.bytes;
    retries.succeeded();
    request.handler.accept(reply, request.mayHaveRun);
  }

  private void connectionLost(IOException cause) {
    destination.disconnect();
    for (Request request = inFlight.poll(); request != null; request = inFlight.poll()) {
      request.mayHaveRun = true;
      request.lostConnections += request.bytes >= LARGE_BYTES ? 1 : 0;
      failed.add(request);
      failure = cause;
    }
  }
}
