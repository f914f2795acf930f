package dev.rondo.server.routing.peer;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.server.session.ClientPause;
import dev.rondo.storage.Completion;
import java.time.InstantSource;

/** The checks that forwarded requests for keys must pass. */
public record RequestChecks(ClientPause pause, InstantSource clock, int databases) {
  public int checkDatabase(int database) {
    if (database >= databases) {
      throw new MalformedMessageException("no database " + database);
    }
    return database;
  }

  /** Continues when CLIENT PAUSE ends, unless the request has timed out. */
  public void afterPause(long deadlineMillis, Runnable goOn, Completion<byte[]> done) {
    pause.whenOver(() -> {
      if (clock.millis() > deadlineMillis) {
        done.failure(
            new ClusterException(
                ClusterException.Kind.UNAVAILABLE, "commands are held back by CLIENT PAUSE"));
      } else {
        goOn.run();
      }
    });
  }
}
