package dev.rondo.server.command.dispatch;

import dev.rondo.server.session.ClientPause;

/** The outcome of a request. */
public enum RequestOutcome {
  /**
   * The request runs, was queued or was refused: its reply was or will be delivered, or the client
   * is gone.
   */
  ACCEPTED,
  /**
   * Nothing happened: CLIENT PAUSE or eviction holds the request back; dispatch it again when
   * {@link ClientPause#whenOver} says so.
   */
  HELD_BACK
}
