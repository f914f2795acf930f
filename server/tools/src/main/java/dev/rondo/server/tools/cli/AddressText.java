package dev.rondo.server.tools.cli;

import java.util.Map;

/** Formats addresses for output. */
final class AddressText {
  private AddressText() {}

  /** Formats {@code host:port}; an IPv6 host is put in brackets. */
  static String text(String host, String port) {
    return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
  }

  /** Formats the address in the fields {@code ip} and {@code port} of a reply. */
  static String of(Map<String, Object> node) {
    return text(String.valueOf(node.get("ip")), String.valueOf(node.get("port")));
  }
}
