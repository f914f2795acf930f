package dev.rondo.server.tools.bench;

import java.util.List;

/** A command with one key, and its progress. */
final class Request {
  static final int UNCHECKED = -1;

  final byte[][] words;
  final boolean isRead;

  /** The session whose versions {@link Versions} checks with this request. */
  int session = UNCHECKED;

  /** The version that it writes, or the oldest that it may read. */
  int version;

  int client;
  long dueNanos;
  int redirections;

  /** Whether it is retried after any failure, until its timeout. */
  boolean insists;

  boolean wasRetried;
  boolean isAsking;

  /** Where its result counts. */
  List<Tally> tallies = List.of();

  Request(boolean isRead, byte[]... words) {
    this.isRead = isRead;
    this.words = words;
  }

  byte[] key() {
    return words[1];
  }
}
