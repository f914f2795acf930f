package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.session.ClientConnection;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections that send HTTP, as Redis does. A web page can make a browser send a request to
 * a server on the user's machine or network, with commands in its body. A request with a body
 * begins with {@code POST}, and all have a line {@code Host:} before the body.
 */
final class CrossProtocol {
  private static final Logger LOG = LoggerFactory.getLogger(CrossProtocol.class);
  private static final long MILLIS_BETWEEN_WARNINGS = 60_000;

  private final InstantSource clock;
  private final AtomicLong nextWarningMillis = new AtomicLong(Long.MIN_VALUE);

  CrossProtocol(InstantSource clock) {
    this.clock = clock;
  }

  /** Whether an unknown command name is part of an HTTP request. */
  static boolean isHttp(byte[] command) {
    String name = Bytes.text(command);
    return name.equalsIgnoreCase("post") || name.equalsIgnoreCase("host:");
  }

  /** Closes a connection without a reply. This is logged once a minute, with Redis's text. */
  void close(ClientConnection connection) {
    long now = clock.millis();
    long next = nextWarningMillis.get();
    if (now >= next && nextWarningMillis.compareAndSet(next, now + MILLIS_BETWEEN_WARNINGS)) {
      LOG.warn(
          "Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host:"
              + " commands to Redis. This is likely due to an attacker attempting to use Cross"
              + " Protocol Scripting to compromise your Redis instance. Connection from {}"
              + " aborted.",
          connection.remoteAddress());
    }
    connection.closeNow();
  }
}
