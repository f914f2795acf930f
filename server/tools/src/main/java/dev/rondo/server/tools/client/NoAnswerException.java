package dev.rondo.server.tools.client;

import dev.rondo.server.redis.reply.ServerAddress;
import java.io.IOException;

/** A server did not answer within the timeout. */
public final class NoAnswerException extends IOException {
  private static final long serialVersionUID = 1L;

  NoAnswerException(ServerAddress server, long timeoutMillis) {
    super(server + ": no answer within " + timeoutMillis + " ms");
  }
}
