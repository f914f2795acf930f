package dev.rondo.server.command.keys;

import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.NEVER_FORWARDED;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Aggregates;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridInstant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            .flags(READONLY, FAST, NOSCRIPT, NO_MULTI, NEVER_FORWARDED)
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
    Aggregates.fields(fields(entry, clock.millis()), out);
  }

  /** The fields of the reply, as strings and longs. */
  public static Map<String, Object> fields(Entry entry, long nowMillis) {
    boolean isDeleted = entry.isTombstone();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("state", state(entry, nowMillis));
    fields.put("type", isDeleted ? "none" : entry.type().redisName());
    fields.put("version", entry.version().toString());
    fields.put("bytes", isDeleted ? 0L : entry.elements().weightBytes());
    fields.put("created", isDeleted ? NONE : entry.createdMillis());
    fields.put(
        "changed",
        HybridInstant.of(Math.max(entry.latestHybridTime(), entry.version().lastChange()))
            .millisWithLead());
    fields.put("expires", entry.hasExpiry() ? entry.expireAtMillis() : NONE);
    return fields;
  }

  private static String state(Entry entry, long nowMillis) {
    if (entry.isTombstone()) {
      return endOf(entry, nowMillis);
    }
    if (entry.isUnreadable()) {
      return "unreadable";
    }
    return entry.isExpired(nowMillis) ? "expired" : "live";
  }

  /**
   * How the key of a tombstone has ended. A deletion is a write that keeps the TTL, and an expiry
   * is no write. So once the TTL is over, a deletion looks like any other write that keeps it.
   */
  private static String endOf(Entry tombstone, long nowMillis) {
    if (!tombstone.isExpired(nowMillis)) {
      return "deleted";
    }
    if (tombstone.version().isRegional()) {
      return tombstone.hasLapsed() ? "expired" : "deleted";
    }
    boolean lastSetTtl = tombstone.version().lastChange() == tombstone.expiryHybridTime();
    return lastSetTtl ? "expired" : "deleted or expired";
  }
}
