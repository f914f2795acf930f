package dev.rondo.compat.support;

/** The servers that a test of Redis's behaviour runs against. */
public enum ServerKind {
  /** The server this project makes. */
  RONDO {
    @Override
    public RedisUnderTest start(String... options) {
      RondoProcess.requirePackaged();
      return RondoProcess.start(options);
    }
  },

  /** Three nodes of it, each client on the next one. */
  CLUSTER {
    @Override
    public RedisUnderTest start(String... options) {
      RondoProcess.requirePackaged();
      return ClusterUnderTest.start(3, options);
    }
  },

  /** The server whose behaviour is the specification. */
  REDIS {
    @Override
    public RedisUnderTest start(String... options) {
      return RedisProcess.start(options);
    }
  };

  /**
   * Starts a server of this kind on a free port. Skips the test if this machine has none.
   *
   * @param options options that both servers understand, for instance {@code --requirepass}
   */
  public abstract RedisUnderTest start(String... options);
}
