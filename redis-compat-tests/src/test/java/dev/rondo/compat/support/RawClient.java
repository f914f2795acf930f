package dev.rondo.compat.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A blocking connection that hides nothing: it sends the given bytes unchanged, and returns each
 * reply exactly as it came.
 *
 * <p>Every wait has a limit; running into it, or into the end of the stream, is an {@link
 * UncheckedIOException} whose cause says which ({@link java.net.SocketTimeoutException}, {@link
 * EOFException}). For one thread at a time.
 */
public final class RawClient implements AutoCloseable {

  private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(30);
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final int PIPELINE = 100;

  private final Socket socket;
  private final InputStream in;

  private RawClient(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
  }

  /** Connects, with a limit of 30 seconds on each wait. */
  public static RawClient connect(InetSocketAddress address) {
    return connect(address, DEFAULT_LIMIT);
  }

  /** Connects, with a limit on each wait. */
  public static RawClient connect(InetSocketAddress address, Duration limit) {
    try {
      Socket socket = new Socket();
      socket.setTcpNoDelay(true);
      socket.connect(address, Math.toIntExact(limit.toMillis()));
      socket.setSoTimeout(Math.toIntExact(limit.toMillis()));
      return new RawClient(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A request as an array of bulk strings, one character a byte. */
  public static String encode(List<String> arguments) {
    StringBuilder out = new StringBuilder().append('*').append(arguments.size()).append("\r\n");
    for (String argument : arguments) {
      out.append('$').append(argument.length()).append("\r\n").append(argument).append("\r\n");
    }
    return out.toString();
  }

  /** The port of this end. */
  public int localPort() {
    return socket.getLocalPort();
  }

  /** Sends a command and waits for its reply. */
  public Reply call(String... arguments) {
    send(arguments);
    return read();
  }

  /** Sends commands in pipelines, and returns their replies. */
  public List<Reply> callAll(Stream<List<String>> commands) {
    List<String> requests = commands.map(RawClient::encode).toList();
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < requests.size()) {
      List<String> pipeline =
          requests.subList(replies.size(), Math.min(requests.size(), replies.size() + PIPELINE));
      sendRaw(String.join("", pipeline));
      pipeline.forEach(_ -> replies.add(read()));
    }
    return replies;
  }

  /** Sends a command as an array of bulk strings. */
  public void send(String... arguments) {
    sendRaw(encode(List.of(arguments)));
  }

  /** Sends bytes as they are, one character a byte. */
  public void sendRaw(String bytes) {
    sendRaw(bytes.getBytes(ISO_8859_1));
  }

  /** Sends bytes as they are. */
  public void sendRaw(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Closes the sending side; replies can still be read. */
  public void endOutput() {
    try {
      socket.shutdownOutput();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads one reply.
   *
   * @throws IllegalStateException if the bytes are no RESP, or a number in them has another form
   *     than the one in which {@link Reply#encode()} would write it
   */
  public Reply read() {
    try {
      return ReplyReader.read(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether something has come that was not read yet; does not wait. */
  public boolean hasReceived() {
    try {
      return in.available() > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads one reply and gives its bytes. */
  public String readBytes() {
    return read().encode();
  }

  /** Reads all that comes until the server closes the connection. */
  public String readToEnd() {
    try {
      return new String(in.readAllBytes(), ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads exactly {@code count} bytes. */
  public byte[] readExactly(int count) {
    try {
      byte[] bytes = in.readNBytes(count);
      if (bytes.length < count) {
        throw new EOFException("connection closed after " + bytes.length + " of " + count);
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
