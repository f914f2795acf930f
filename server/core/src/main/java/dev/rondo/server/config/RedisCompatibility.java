package dev.rondo.server.config;

/** What this server claims to be towards clients of Redis. */
public final class RedisCompatibility {
  /** The version of Redis whose commands a node has. */
  public static final String VERSION = "8.4.0";

  /** The version that a node may report instead, so that clients use none of Redis 8's commands. */
  public static final String FORMER_VERSION = "7.2.5";

  private RedisCompatibility() {}
}
