package dev.rondo.compat.support;

/** Carries a server's output as part of a test's failure. Its own stack trace would say nothing. */
final class ServerOutput extends Exception {
  private static final long serialVersionUID = 1L;

  ServerOutput(String text) {
    super(text, null, false, false);
  }
}
