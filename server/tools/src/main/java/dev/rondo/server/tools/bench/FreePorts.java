package dev.rondo.server.tools.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Finds ports for nodes on loopback, below those that Linux gives to outgoing connections. */
public final class FreePorts {
  private static final int LOWEST = 10_100;
  private static final int PORTS = 2_600;
  private static final int BUS_OFFSET = 10_000;
  private static final int ATTEMPTS = 100;

  private FreePorts() {}

  /**
   * Returns the first of consecutive ports that are free, as are their bus ports and direct ports.
   */
  public static int range(int count, RandomGenerator random) throws IOException {
    for (int i = 0; i < ATTEMPTS; i++) {
      int first = LOWEST + random.nextInt(PORTS - count);
      if (IntStream.range(first, first + count)
          .allMatch(
              port -> isFree(port) && isFree(port + BUS_OFFSET) && isFree(port + 2 * BUS_OFFSET))) {
        return first;
      }
    }
    throw new IOException("cannot find " + count + " free ports on the loopback interface");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }
}
