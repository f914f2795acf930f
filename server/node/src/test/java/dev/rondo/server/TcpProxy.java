package dev.rondo.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Forwards ports of loopback, and fails on demand. A link that is cut is silent, like a broken
 * cable: neither bytes nor the end of a connection arrive. An outage closes connections instead.
 */
public final class TcpProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int GREETING_BYTES = 256;
  private static final int CHUNK_BYTES = 16 << 10;

  private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong uploaded = new AtomicLong();
  private final AtomicInteger broken = new AtomicInteger();
  private volatile Predicate<Link> isCut = _ -> false;
  private volatile long outageAtBytes = Long.MAX_VALUE;
  private volatile int connectionsToBreak;

  /** One connection through a proxy. */
  public static final class Link {
    private final int proxyPort;
    private volatile String greeting = "";

    private Link(int proxyPort) {
      this.proxyPort = proxyPort;
    }

    public boolean leadsTo(int port) {
      return proxyPort == port;
    }

    /** Whether the first bytes of the connecting side contain a text in ISO 8859-1. */
    public boolean greetsWith(String text) {
      return greeting.contains(text);
    }

    private void note(byte[] chunk, int length) {
      int missing = GREETING_BYTES - greeting.length();
      if (missing > 0) {
        greeting = greeting.concat(new String(chunk, 0, Math.min(length, missing), ISO_8859_1));
      }
    }
  }

  /**
   * Forwards a port, and returns it. The connecting side must send first.
   *
   * @param proxyPort 0 for a free one
   */
  @CanIgnoreReturnValue
  public int forward(int proxyPort, int serverPort) throws IOException {
    ServerSocket listener = new ServerSocket(proxyPort, 0, LOOPBACK);
    sockets.add(listener);
    var _ = threads.submit(() -> accept(listener, serverPort));
    return listener.getLocalPort();
  }

  /** Cuts these links, including those that are opened later. */
  public void cut(Predicate<Link> which) {
    isCut = which;
  }

  /** After so many more bytes, each connection that sends is closed, up to a number of them. */
  public void failAfter(long bytes, int connections) {
    broken.set(0);
    outageAtBytes = uploaded.get() + bytes;
    connectionsToBreak = connections;
  }

  /** How many connections the last outage has closed. */
  public int brokenConnections() {
    return broken.get();
  }

  /** What the connecting sides have sent. */
  public long uploadedBytes() {
    return uploaded.get();
  }

  /** Ends with an exception when the listener is closed. */
  private Void accept(ServerSocket listener, int serverPort) throws IOException {
    while (true) {
      Socket client = listener.accept();
      Link link = new Link(listener.getLocalPort());
      var _ = threads.submit(() -> upload(link, client, serverPort));
    }
  }

  /** Connects only for bytes that pass, so that no refusal of a connection crosses a cut link. */
  private Void upload(Link link, Socket client, int serverPort) throws IOException {
    Socket server = new Socket();
    sockets.add(client);
    sockets.add(server);
    try {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int length; (length = client.getInputStream().read(chunk)) > 0; ) {
        link.note(chunk, length);
        if (uploaded.addAndGet(length) > outageAtBytes && broken.get() < connectionsToBreak) {
          broken.incrementAndGet();
          break;
        }
        if (isCut.test(link)) {
          continue;
        }
        if (!server.isConnected()) {
          server.connect(new InetSocketAddress(LOOPBACK, serverPort));
          var _ = threads.submit(() -> download(link, server, client));
        }
        server.getOutputStream().write(chunk, 0, length);
      }
      return null;
    } finally {
      end(link, client, server);
    }
  }

  private Void download(Link link, Socket server, Socket client) throws IOException {
    try {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int length; (length = server.getInputStream().read(chunk)) > 0; ) {
        if (!isCut.test(link)) {
          client.getOutputStream().write(chunk, 0, length);
        }
      }
      return null;
    } finally {
      end(link, server, client);
    }
  }

  private void end(Link link, Socket ended, Socket other) throws IOException {
    close(ended);
    if (!isCut.test(link)) {
      close(other);
    }
  }

  private void close(Closeable socket) throws IOException {
    sockets.remove(socket);
    socket.close();
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      close(socket);
    }
    threads.shutdown();
  }
}
