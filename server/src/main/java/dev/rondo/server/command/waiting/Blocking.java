package dev.rondo.server.command.waiting;

/** Runs blocking commands: the client waits when an attempt finds nothing. */
@FunctionalInterface
public interface Blocking {
  /** Runs a command, on its client's event loop; the call is answered once, now or later. */
  void run(BlockingCall call);
}
