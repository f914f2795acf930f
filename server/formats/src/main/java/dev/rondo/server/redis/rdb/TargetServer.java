package dev.rondo.server.redis.rdb;

/** The oldest server that has to load a dump file. */
public enum TargetServer {
  REDIS_5("redis-5", 9),
  REDIS_6("redis-6", 9),
  REDIS_7_0("redis-7.0", RdbPayload.REDIS_7_0_VERSION),
  REDIS_7_4("redis-7.4", RdbPayload.REDIS_7_4_VERSION),
  VALKEY_8("valkey-8", RdbPayload.REDIS_7_0_VERSION),
  VALKEY_9("valkey-9", RdbPayload.VALKEY_9_VERSION);

  private final String text;
  private final int version;

  TargetServer(String text, int version) {
    this.text = text;
    this.version = version;
  }

  /** The newest RDB version that is written for it. */
  int version() {
    return version;
  }

  /** Valkey has a higher number than Redis 7.4, but does not know its encodings. */
  boolean loads(int rdbVersion) {
    return rdbVersion == version || rdbVersion <= Math.min(version, RdbPayload.REDIS_7_0_VERSION);
  }

  @Override
  public String toString() {
    return text;
  }
}
