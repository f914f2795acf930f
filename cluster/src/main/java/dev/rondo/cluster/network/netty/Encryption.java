package dev.rondo.cluster.network.netty;

import io.netty.channel.Channel;

/**
 * Encrypts the connections between nodes, by handlers that it adds to a new connection's pipeline.
 * Called on the connection's event loop.
 */
public interface Encryption {
  /** Leaves every connection as it is. */
  Encryption NONE =
      new Encryption() {
        @Override
        public void accept(Channel channel) {}

        @Override
        public void connect(Channel channel) {}

        @Override
        public boolean isOptional() {
          return false;
        }
      };

  /** Encrypts a connection that another node has opened. */
  void accept(Channel channel);

  /** Encrypts a connection that this node opens. */
  void connect(Channel channel);

  /**
   * Whether nodes without encryption are served, too. After a connection has failed, the next
   * attempt is then made without encryption.
   */
  boolean isOptional();
}
