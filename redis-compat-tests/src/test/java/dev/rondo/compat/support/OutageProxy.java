package dev.rondo.compat.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards connections to a port of loopback, counts the uploaded bytes, and fails on demand. */
public final class OutageProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final int targetPort;
  private final AtomicLong uploaded = new AtomicLong();
  private final AtomicInteger broken = new AtomicInteger();
  private volatile long outageAtBytes = Long.MAX_VALUE;
  private volatile int connectionsToBreak;

  public OutageProxy(int targetPort) throws IOException {
    this.targetPort = targetPort;
    var _ = threads.submit(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  public long uploadedBytes() {
    return uploaded.get();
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

  /** Ends with an exception when the listener is closed. */
  private Void accept() throws IOException {
    while (true) {
      Socket client = listener.accept();
      Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
      var _ = threads.submit(() -> forward(client, server, true));
      var _ = threads.submit(() -> forward(server, client, false));
    }
  }

  private Void forward(Socket from, Socket to, boolean isUpload) throws IOException {
    try (from;
        to) {
      byte[] buffer = new byte[16 << 10];
      for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
        if (isUpload
            && uploaded.addAndGet(read) > outageAtBytes
            && broken.get() < connectionsToBreak) {
          broken.incrementAndGet();
          break;
        }
        to.getOutputStream().write(buffer, 0, read);
      }
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
