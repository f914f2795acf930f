package dev.rondo.server.edge.net;

import io.netty.channel.Channel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The addresses of channels: as Redis writes them, and whether they are on this machine. */
final class Addresses {
  private static final int MAPPED_PREFIX_BYTES = 12;

  private Addresses() {}

  /** The client's address, such as {@code 127.0.0.1:6379}, or {@code /path/of/socket:0}. */
  static String remote(Channel channel) {
    String socket = unixSocket(channel);
    return socket == null ? text(channel.remoteAddress()) : socket + ":0";
  }

  /** Where a client has connected to: {@code 127.0.0.1:6379}, or {@code /path/of/socket:0}. */
  static String local(Channel channel) {
    String socket = unixSocket(channel);
    return socket == null ? text(channel.localAddress()) : socket + ":0";
  }

  /** The path of the Unix socket that a client has connected to; null for a client of TCP. */
  static @Nullable String unixSocket(Channel channel) {
    Channel listening = channel.parent();
    SocketAddress address = listening == null ? null : listening.localAddress();
    if (address instanceof DomainSocketAddress ofEpoll) {
      return ofEpoll.path();
    }
    return address instanceof UnixDomainSocketAddress ofJava ? ofJava.getPath().toString() : null;
  }

  /** {@code 127.0.0.1:6379}, {@code [::1]:6379}, or {@code ?:0} when unknown. */
  static String text(@Nullable SocketAddress address) {
    if (!(address instanceof InetSocketAddress inet) || inet.getAddress() == null) {
      return "?:0";
    }
    String shown = host(inet);
    return (shown.indexOf(':') >= 0 ? "[" + shown + "]" : shown) + ":" + inet.getPort();
  }

  /** {@code 127.0.0.1}, {@code ::1} in the short form of Redis, or {@code ?} when unknown. */
  static String host(@Nullable SocketAddress address) {
    if (!(address instanceof InetSocketAddress inet) || inet.getAddress() == null) {
      return "?";
    }
    return NetUtil.toAddressString(plain(inet.getAddress()));
  }

  /** Whether the client of a channel is on this machine. */
  static boolean isLocal(Channel channel) {
    return unixSocket(channel) != null || isLoopback(channel.remoteAddress());
  }

  /** Whether this is a loopback address. */
  private static boolean isLoopback(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress inet
        && inet.getAddress() != null
        && plain(inet.getAddress()).isLoopbackAddress();
  }

  /** Returns a.b.c.d for ::ffff:a.b.c.d, the address of an IPv4 client on a dual-stack socket. */
  private static InetAddress plain(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (!(address instanceof Inet6Address) || !isMapped(bytes)) {
      return address;
    }
    try {
      return InetAddress.getByAddress(Arrays.copyOfRange(bytes, MAPPED_PREFIX_BYTES, bytes.length));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("four bytes are an address", e);
    }
  }

  private static boolean isMapped(byte[] bytes) {
    for (int i = 0; i < MAPPED_PREFIX_BYTES - 2; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return bytes[10] == (byte) 0xFF && bytes[11] == (byte) 0xFF;
  }
}
