package dev.rondo.server.tools.cli;

/** Formats addresses for output. */
final class AddressText {
  private AddressText() {}

  /** Formats {@code host:port}; an IPv6 host is put in brackets. */
  static String text(String host, String port) {
    return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
  }
}
