package dev.rondo.server.command.keys;

/** The thresholds of encodings for tests without settings. */
public final class TestEncodings {
  /** The defaults of the settings. */
  public static final Encodings DEFAULTS =
      new Encodings(
          () -> 512, () -> 64, () -> -2, () -> 512, () -> 128, () -> 64, () -> 128, () -> 64);

  private TestEncodings() {}
}
