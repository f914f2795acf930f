package dev.rondo.server.edge.net;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An address to listen on, as in Redis's setting {@code bind}.
 *
 * @param host a host name or address; {@code 0.0.0.0} or {@code ::} for all
 * @param optional whether the node starts without it if it is not available
 */
public record BindAddress(String host, boolean optional) {
  private static final Logger LOG = LoggerFactory.getLogger(BindAddress.class);
  private static final String ALL_IPV4 = "0.0.0.0";
  private static final String ALL_IPV6 = "::";

  /**
   * Reads the words of the setting: {@code *} is all of IPv4, {@code ::*} all of IPv6, and a minus
   * makes an address optional. When both wildcards are asked for, one socket for {@code ::} serves
   * both protocols; the IPv4 wildcard follows as the fallback for a machine without IPv6.
   */
  public static List<BindAddress> parse(List<String> words) {
    List<BindAddress> addresses = new ArrayList<>();
    for (String word : words) {
      boolean optional = word.startsWith("-");
      String host = optional ? word.substring(1) : word;
      if (host.equals("*")) {
        host = ALL_IPV4;
      } else if (host.equals("::*")) {
        host = ALL_IPV6;
      }
      addresses.add(new BindAddress(host, optional));
    }
    if (has(addresses, ALL_IPV4) && has(addresses, ALL_IPV6)) {
      addresses.removeIf(address -> address.isWildcard());
      addresses.add(0, new BindAddress(ALL_IPV6, true));
      addresses.add(1, new BindAddress(ALL_IPV4, true));
    }
    return addresses;
  }

  /** Opens a listening socket, and returns its address. */
  interface Binder {
    InetSocketAddress bind(String host, int port) throws BindException;
  }

  /**
   * Opens a port on each address, and returns the first one.
   *
   * @param port 0 takes a free one, the same for all
   * @throws BindException if a required address is unavailable, or all are
   */
  static InetSocketAddress bindAll(List<BindAddress> addresses, int port, Binder binder)
      throws BindException {
    List<InetSocketAddress> bound = new ArrayList<>();
    for (BindAddress address : addresses) {
      if (address.isWildcard()
          && bound.stream().anyMatch(other -> other.getAddress().isAnyLocalAddress())) {
        continue;
      }
      try {
        bound.add(binder.bind(address.host(), bound.isEmpty() ? port : bound.getFirst().getPort()));
      } catch (BindException e) {
        if (!address.optional()) {
          throw e;
        }
        LOG.debug("skipped an optional address: {}", e.getMessage());
      }
    }
    if (bound.isEmpty()) {
      throw new BindException("cannot listen on port " + port + " of any address of 'bind'");
    }
    return bound.getFirst();
  }

  /** Whether this is all addresses of a protocol. */
  public boolean isWildcard() {
    return host.equals(ALL_IPV4) || host.equals(ALL_IPV6);
  }

  private static boolean has(List<BindAddress> addresses, String host) {
    return addresses.stream().anyMatch(address -> address.host().equals(host));
  }
}
