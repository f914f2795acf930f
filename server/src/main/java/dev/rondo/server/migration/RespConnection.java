package dev.rondo.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking, pipelined connection. Replies are read one at a time, so a large value is in memory
 * only once. Not thread-safe.
 */
final class RespConnection implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(RespConnection.class);
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int UNKNOWN = -1;

  private final ServerAddress address;
  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;
  private int selected = UNKNOWN;

  private RespConnection(ServerAddress address, Socket socket) throws IOException {
    this.address = address;
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
    this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
  }

  /** Connects and logs in. */
  static RespConnection open(ServerAddress address) throws IOException {
    try {
      RespConnection connection = new RespConnection(address, address.connect());
      try {
        if (!address.password().isEmpty()) {
          connection.logIn();
        }
        connection.call("PING");
        return connection;
      } catch (IOException | RuntimeException e) {
        connection.close();
        throw e;
      }
    } catch (ServerErrorException e) {
      throw e.from(address);
    } catch (IOException e) {
      throw new IOException(address + ": " + e.getMessage(), e);
    }
  }

  private void logIn() throws IOException {
    if (address.user().isEmpty()) {
      call("AUTH", address.password());
    } else {
      call("AUTH", address.user(), address.password());
    }
  }

  /** Adds a request to those that {@link #flush} sends. */
  void send(byte[]... words) throws IOException {
    header('*', words.length);
    for (byte[] word : words) {
      header('$', word.length);
      out.write(word);
      out.write('\r');
      out.write('\n');
    }
  }

  /** Queues a request whose arguments are strings, encoded in UTF-8. */
  void send(String... words) throws IOException {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(UTF_8);
    }
    send(bytes);
  }

  private void header(char kind, int number) throws IOException {
    out.write(kind);
    out.write(Integer.toString(number).getBytes(ISO_8859_1));
    out.write('\r');
    out.write('\n');
  }

  /** Sends all requests. */
  void flush() throws IOException {
    out.flush();
  }

  /**
   * Sends a request and waits for its answer, when no other one is expected.
   *
   * @throws ServerErrorException when it is an error
   */
  Reply call(String... words) throws IOException {
    send(words);
    flush();
    return read().orThrow();
  }

  /** Changes the database, if another one is selected, when no answer is expected. */
  void select(int database) throws IOException {
    if (selected != database) {
      call("SELECT", Integer.toString(database));
      selected = database;
    }
  }

  /** Waits for the next answer. */
  Reply read() throws IOException {
    try {
      return readReply();
    } catch (SocketTimeoutException e) {
      throw new IOException(
          address + ": no answer within " + address.timeoutMillis() / 1000 + " s", e);
    } catch (EOFException e) {
      throw new IOException(address + ": the connection was closed", e);
    }
  }

  private Reply readReply() throws IOException {
    int kind = in.read();
    String line = readLine(kind);
    return switch (kind) {
      case '+' -> new Reply.Text(line.getBytes(ISO_8859_1));
      case '-' -> new Reply.Failure(line);
      case ':' -> new Reply.Whole(number(line));
      case '$' -> readBulk((int) number(line));
      case '*' -> readItems((int) number(line));
      default -> throw noRedis();
    };
  }

  private Reply readBulk(int length) throws IOException {
    if (length < 0) {
      return new Reply.Nil();
    }
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length || in.read() != '\r' || in.read() != '\n') {
      throw new EOFException();
    }
    return new Reply.Text(bytes);
  }

  private Reply readItems(int count) throws IOException {
    if (count < 0) {
      return new Reply.Nil();
    }
    List<Reply> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(readReply());
    }
    return new Reply.Items(items);
  }

  private String readLine(int kind) throws IOException {
    if (kind < 0) {
      throw new EOFException();
    }
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\r'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      if (line.length() == BUFFER_BYTES) {
        throw noRedis();
      }
      line.append((char) next);
    }
    if (in.read() != '\n') {
      throw noRedis();
    }
    return line.toString();
  }

  private long number(String line) throws IOException {
    try {
      return Long.parseLong(line);
    } catch (NumberFormatException e) {
      throw noRedis();
    }
  }

  private IOException noRedis() {
    return new IOException(address + ": this is not an answer in Redis's protocol");
  }

  /** Disables the read timeout. */
  void waitForever() throws IOException {
    socket.setSoTimeout(0);
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // the connection is discarded anyway
      LOG.debug("{}: {}", address, e.getMessage());
    }
  }
}
