package dev.rondo.server.command.streams;

/** What the removal of an entry does about the consumer groups that refer to it. */
enum References {
  /** The entry is removed and stays pending. */
  KEEPREF,
  /** The entry is removed, also from the pending entries of all groups. */
  DELREF,
  /** The entry is removed only if all groups have read and acknowledged it. */
  ACKED;
}
