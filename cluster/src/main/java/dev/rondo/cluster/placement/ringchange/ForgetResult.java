package dev.rondo.cluster.placement.ringchange;

/** The result of an operator's command to forget a node. */
public enum ForgetResult {
  DONE,
  /** The node is neither a member nor in the ring. */
  UNKNOWN,
  /** The node is the one that received the command. */
  SELF,
  /** The node is live, so it is not gone. */
  LIVE
}
