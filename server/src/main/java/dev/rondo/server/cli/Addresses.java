package dev.rondo.server.cli;

/** Formats addresses for output. */
final class Addresses {
  private Addresses() {}

  /** {@code host:port}, a host with colons in brackets. */
  static String text(String host, String port) {
    return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
  }
}
