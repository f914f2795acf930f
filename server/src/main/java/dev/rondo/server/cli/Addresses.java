package dev.rondo.server.cli;

/** Formats addresses for output. */
final class Addresses {
  private Addresses() {}

  /** Formats {@code host:port}; an IPv6 host is put in brackets. */
  static String text(String host, String port) {
    return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
  }
}
