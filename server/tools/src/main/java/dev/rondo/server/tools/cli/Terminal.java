package dev.rondo.server.tools.cli;

import java.io.IOException;

/** Detects whether output goes to a terminal. */
final class Terminal {
  private Terminal() {}

  /**
   * Whether standard error is a terminal. Java has no test for this: {@code System.console()} is
   * about standard input and output, and in newer versions never null.
   */
  static boolean isOnStandardError() throws InterruptedException {
    try {
      return new ProcessBuilder("test", "-t", "2").inheritIO().start().waitFor() == 0;
    } catch (IOException noSuchProgram) {
      return false;
    }
  }
}
