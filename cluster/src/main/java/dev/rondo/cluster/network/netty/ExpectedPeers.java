package dev.rondo.cluster.network.netty;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The resolved addresses that this node has tried to connect to: those of seeds and members. With
 * them, an event loop recognizes a seed without resolving its name. Thread-safe.
 */
final class ExpectedPeers {
  static final int MAX_ADDRESSES = 4096;

  /** The most recent one is last. */
  @GuardedBy("this")
  private final Set<InetSocketAddress> addresses = new LinkedHashSet<>();

  synchronized void add(InetSocketAddress address) {
    addresses.remove(address);
    addresses.add(address);
    if (addresses.size() > MAX_ADDRESSES) {
      addresses.remove(addresses.iterator().next());
    }
  }

  /** See {@link PeerAdmission.Applicant#isExpected}. */
  synchronized boolean contains(@Nullable SocketAddress source, int announcedPort) {
    return source instanceof InetSocketAddress from
        && (from.getAddress().isLoopbackAddress()
            || addresses.contains(new InetSocketAddress(from.getAddress(), announcedPort)));
  }
}
