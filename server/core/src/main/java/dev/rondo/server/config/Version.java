package dev.rondo.server.config;

/** This program's own version. */
public final class Version {
  public static final String TEXT = "0.5.0";

  private Version() {}
}
