package dev.rondo.server.edge.net;

/** How the threads of {@link EventLoops} are named. Using this class does not load Netty. */
public final class EventLoopNames {
  static final String FOR_REQUESTS = "rondo-loop";
  static final String FOR_GOSSIP = "rondo-gossip";

  private EventLoopNames() {}

  /** Whether a thread of this name is an event loop, which must not wait. */
  public static boolean includes(String thread) {
    return thread.startsWith(FOR_REQUESTS) || thread.startsWith(FOR_GOSSIP);
  }
}
