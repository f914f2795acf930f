package dev.rondo.server.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * The client of the workloads. Unlike the product's {@code RedisConnection}, it adds no thread
 * switch to a measured latency, can skip a huge reply, and needs only the JDK.
 */
final class Connection implements Closeable {
  private static final byte[] END_OF_LINE = {'\r', '\n'};

  private final Socket socket = new Socket();
  private final StringBuilder line = new StringBuilder();
  private final InputStream in;
  private final OutputStream out;
  private int unanswered;

  static final class ErrorReply extends IOException {
    private static final long serialVersionUID = 1;

    ErrorReply(String text) {
      super(text);
    }

    String code() {
      return getMessage().split(" ", 2)[0];
    }
  }

  /** Connects to this machine, without a timeout. */
  Connection(int port) throws IOException {
    this("127.0.0.1", port, 0);
  }

  Connection(String host, int port, int timeoutMillis) throws IOException {
    socket.connect(new InetSocketAddress(host, port), timeoutMillis);
    socket.setSoTimeout(timeoutMillis);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream(), 64 << 10);
    out = new BufferedOutputStream(socket.getOutputStream(), 64 << 10);
  }

  /** Encodes a request. A word is a byte array, or has one byte for each character of its text. */
  static void write(OutputStream out, Object... words) throws IOException {
    out.write(("*" + words.length + "\r\n").getBytes(ISO_8859_1));
    for (Object word : words) {
      byte[] bytes = word instanceof byte[] raw ? raw : word.toString().getBytes(ISO_8859_1);
      out.write(("$" + bytes.length + "\r\n").getBytes(ISO_8859_1));
      out.write(bytes);
      out.write(END_OF_LINE);
    }
  }

  /** Splits a request at its spaces. */
  static Object[] words(String request) {
    return List.of(request.split(" ", -1)).toArray();
  }

  /** Adds a request to the pipeline. */
  Connection send(Object... words) throws IOException {
    write(out, words);
    unanswered++;
    return this;
  }

  /** Completes the pipeline with a request, and returns the nanoseconds until the last reply. */
  long time(Object... words) throws IOException {
    send(words);
    long began = System.nanoTime();
    flushAndRead(false);
    return System.nanoTime() - began;
  }

  /** Completes the pipeline with a request, and returns its reply: a String, Long, List or null. */
  Object call(Object... words) throws IOException {
    return send(words).flushAndRead(true);
  }

  private Object flushAndRead(boolean keep) throws IOException {
    out.flush();
    Object reply = null;
    while (unanswered > 0) {
      unanswered--;
      reply = read(keep);
    }
    return reply;
  }

  private Object read(boolean keep) throws IOException {
    line.setLength(0);
    for (int next = in.read(); next != '\r'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      line.append((char) next);
    }
    in.skipNBytes(1);
    return switch (line.charAt(0)) {
      case '-' -> throw new ErrorReply(line.substring(1));
      case ':' -> number();
      case '$' -> number() < 0 ? null : readString((int) number(), keep);
      case '*' -> number() < 0 ? null : readArray(number(), keep);
      default -> line.substring(1);
    };
  }

  private long number() {
    return Long.parseLong(line, 1, line.length(), 10);
  }

  private String readString(int length, boolean keep) throws IOException {
    String text = keep ? new String(in.readNBytes(length), ISO_8859_1) : null;
    in.skipNBytes(keep ? 2 : length + 2L);
    return text;
  }

  private List<Object> readArray(long length, boolean keep) throws IOException {
    List<Object> items = new ArrayList<>();
    for (long i = 0; i < length; i++) {
      Object item = read(keep);
      if (keep) {
        items.add(item);
      }
    }
    return items;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
