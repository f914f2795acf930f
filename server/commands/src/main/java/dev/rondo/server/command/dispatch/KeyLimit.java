package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.key.Key;

/**
 * Refuses very long keys. RocksDB keeps many copies of a key outside the heap, in its indexes and
 * buffers, where no account covers them.
 */
final class KeyLimit {
  private static final int MAX_BYTES = 64 << 10;

  /** For reading and deleting what earlier releases have stored. Both may write a tombstone. */
  private static final int MAX_STORED_BYTES = 1 << 20;

  private KeyLimit() {}

  static void check(Command command, int database) {
    if (command.sizeBytes() <= MAX_BYTES) {
      return;
    }
    CommandSpec spec = command.spec();
    boolean creates =
        spec.changesData() && !spec.name().equals("del") && !spec.name().equals("unlink");
    for (Key key : command.keys(database)) {
      if (key.bytes().length > (creates ? MAX_BYTES : MAX_STORED_BYTES)) {
        throw CommandException.limit("ERR a key can have at most 64 KB");
      }
    }
  }
}
