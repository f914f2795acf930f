package dev.rondo.server.command.keys;

import static dev.rondo.server.command.CommandFlag.FAST;
import static dev.rondo.server.command.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.CommandFlag.READONLY;
import static dev.rondo.server.command.CommandGroup.RONDO;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.KeySpec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * ENTRY, a command of Rondo's own: the metadata of a key on this node's replica. It asks no other
 * node, so {@code rondo key} can compare the replicas.
 */
public final class EntryCommand {
  private static final int NONE = -1;

  private final Store store;
  private final InstantSource clock;

  public EntryCommand(Store store, InstantSource clock) {
    this.store = store;
    this.clock = clock;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("entry", 2, RONDO, this::entry)
            .flags(READONLY, FAST, NOSCRIPT, NO_MULTI)
            .categories("keyspace")
            .keys(KeySpec.one("RO"))
            .complexity("O(1)")
            .summary(
                "Returns what this node's replica has under a key: state, type, version, bytes, and"
                    + " when it was created and changed and expires, in milliseconds since 1970."));
  }

  private void entry(Invocation call) {
    store.read(call.key(1), false, call.answering(this::show));
  }

  private void show(@Nullable Entry entry, ReplyWriter out) {
    if (entry == null) {
      out.nilArray();
      return;
    }
    boolean isDeleted = entry.isTombstone();
    out.map(7);
    field("state", state(entry), out);
    field(
        "type",
        isDeleted
            ? "none"
            : entry.type().name().toLowerCase(Locale.ROOT).replace("sorted_set", "zset"),
        out);
    field("version", entry.clock().toString(), out);
    field("bytes", isDeleted ? 0 : entry.elements().weightBytes(), out);
    field("created", isDeleted ? NONE : entry.createdMillis(), out);
    field("changed", HybridClock.millisOf(entry.latestHybridTime()), out);
    field("expires", entry.hasExpiry() ? entry.expireAtMillis() : NONE, out);
  }

  private String state(Entry entry) {
    if (entry.isTombstone()) {
      return "deleted";
    }
    if (entry.isUnreadable()) {
      return "unreadable";
    }
    return entry.isExpired(clock.millis()) ? "expired" : "live";
  }

  private static void field(String name, String value, ReplyWriter out) {
    out.bulk(name);
    out.bulk(value);
  }

  private static void field(String name, long value, ReplyWriter out) {
    out.bulk(name);
    out.integer(value);
  }
}
