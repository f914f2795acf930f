package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.data.vectorclock.Versioning;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HeadFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.entry.UnloadedElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.RowVersion;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the entry that an effect leaves, with its version, as the rules of {@link Entry} demand.
 *
 * @param permit decides which hybrid times the version may have
 */
record NewEntries(Key key, Versioning versioning, WritePermit permit, long nowMillis) {
  /** The new entry after an effect other than {@link Change.Keep}; null for none. */
  @Nullable Entry written(@Nullable Entry stored, @Nullable Entry current, Change.Effect effect) {
    return switch (effect) {
      case Change.PutString put -> newString(stored, current, put);
      case Change.Edit edit -> edited(stored, current, edit);
      case Change.Restore restore ->
          restored(edited(stored, current, restore.edit()), restore.expireAtMillis());
      case Change.PutCollection put ->
          newContents(
              stored,
              current,
              put.expireAtMillis(),
              put.keepsExpiry(),
              put.type(),
              dot -> MapElements.of(put.edits(), dot));
      case Change.Adopt adopt ->
          versioning.deletions() == Deletions.PURGE
              ? moved(stored, current, adopt)
              : newContents(
                  stored,
                  current,
                  adopt.expireAtMillis(),
                  false,
                  adopt.source().type(),
                  dot -> UnloadedElements.ofCopy(adopt.source(), dot.hybridTime()));
      case Change.Expire expire when nowMillis <= expire.expireAtMillis() ->
          withExpiry(current, expire);
      default -> null;
    };
  }

  Entry tombstone(Entry stored) {
    RowVersion next = versioning.advance(stored.version(), timeAfter(stored), nowMillis);
    return new Entry(
        DataType.STRING, next, stored.expireAtMillis(), stored.expiryHybridTime(), Elements.NONE);
  }

  /**
   * Returns the entry for a new string value; null if it has already expired. In a merge the latest
   * string wins by its time, and earlier ones stay visible as siblings.
   */
  private @Nullable Entry newString(
      @Nullable Entry stored, @Nullable Entry current, Change.PutString put) {
    if (nowMillis > put.expireAtMillis()) {
      return null;
    }
    long time = timeAfter(stored);
    RowVersion next = versioning.advance(Entry.versionOf(stored), time, nowMillis);
    Elements value = SingleElement.of(dotOf(next, time), put.value());
    return replacing(
        stored,
        current,
        DataType.STRING,
        next,
        time,
        put.expireAtMillis(),
        put.keepsExpiry(),
        value);
  }

  /** A new version with other contents and another expiry; null when it is empty or has expired. */
  private @Nullable Entry newContents(
      @Nullable Entry stored,
      @Nullable Entry current,
      long expireAtMillis,
      boolean keepsExpiry,
      DataType type,
      Function<Dot, Elements> make) {
    if (nowMillis > expireAtMillis) {
      return null;
    }

    long time = timeAfter(stored);
    RowVersion next = versioning.advance(Entry.versionOf(stored), time, nowMillis);
    Elements elements = make.apply(dotOf(next, time));
    if (elements.isEmpty()) {
      return null;
    }
    if (elements instanceof MapElements collection) {
      collection.requireFitsFrame(); // the collection is in memory as a whole
    }
    return replacing(stored, current, type, next, time, expireAtMillis, keepsExpiry, elements);
  }

  private Entry replacing(
      @Nullable Entry stored,
      @Nullable Entry current,
      DataType type,
      RowVersion next,
      long time,
      long expireAtMillis,
      boolean keepsExpiry,
      Elements elements) {
    if (keepsExpiry && current != null) {
      return new Entry(
          type,
          next,
          current.expireAtMillis(),
          current.expiryHybridTime(),
          current.createdMillis(),
          elements);
    }
    // A value that loses to this one in a merge must not leave its expiry. A command that only
    // creates the key clears none, so that the TTL of a concurrent creation stays.
    boolean clears = !keepsExpiry && (type == DataType.STRING || current != null);
    boolean expirySet =
        expireAtMillis != Entry.NO_EXPIRY
            || (stored != null && stored.expiryHybridTime() != 0)
            || (clears && versioning.deletions() == Deletions.KEEP_TOMBSTONE);
    long created =
        current == null ? HybridInstant.of(time).millisWithLead() : current.createdMillis();
    return new Entry(type, next, expireAtMillis, expirySet ? time : 0, created, elements);
  }

  /**
   * Returns the entry of a key that adopts another key's elements. The elements keep their times,
   * so the time of the expiry distinguishes the new version.
   */
  private Entry moved(@Nullable Entry stored, @Nullable Entry current, Change.Adopt adopt) {
    Entry source = adopt.source();
    RowVersion seen = stored == null ? source.version() : stored.version().merge(source.version());
    versioning.clock().observe(source.latestHybridTime());
    long time = timeAfter(stored);
    long created =
        current == null ? HybridInstant.of(time).millisWithLead() : current.createdMillis();
    return new Entry(
        source.type(),
        versioning.advance(seen, time, nowMillis),
        adopt.expireAtMillis(),
        time,
        created,
        source.elements());
  }

  private @Nullable Entry edited(
      @Nullable Entry stored, @Nullable Entry current, Change.Edit edit) {
    if (current == null
        || current.type() != edit.type()
        || !(current.shownElements() instanceof MapElements elements)) {
      return newContents(
          stored,
          current,
          Entry.NO_EXPIRY,
          current == null,
          edit.type(),
          dot -> MapElements.of(edit.edits(), dot));
    }
    long time = timeAfter(current);
    RowVersion next = versioning.advance(Entry.versionOf(current), time, nowMillis);
    Elements left = elements.edit(edit.edits(), dotOf(next, time));
    if (left instanceof MapElements larger && larger.weightBytes() > elements.weightBytes()) {
      requireFitsFrame(larger);
    }
    return left.isEmpty() ? null : withContents(current, next, left);
  }

  /**
   * A hash after an edit of the fields in its head; null if the edit needs the body.
   *
   * @param view the {@linkplain HeadFields#view fields} on which the edit was decided
   */
  @Nullable Entry editedHead(Entry head, Entry view, Change.Edit edit) {
    long time = timeAfter(head);
    RowVersion next = versioning.advance(head.version(), time, nowMillis);
    Elements edited = HeadFields.edit(head, view, edit.edits(), dotOf(next, time));
    return edited == null ? null : withContents(head, next, edited);
  }

  private static @Nullable Entry restored(@Nullable Entry edited, long expireAtMillis) {
    return edited == null || edited.expireAtMillis() == expireAtMillis
        ? edited
        : new Entry(
            edited.type(),
            edited.version(),
            expireAtMillis,
            edited.latestHybridTime(),
            edited.createdMillis(),
            edited.elements());
  }

  private static Entry withContents(Entry current, RowVersion next, Elements contents) {
    return new Entry(
        current.type(),
        next,
        current.expireAtMillis(),
        current.expiryHybridTime(),
        current.createdMillis(),
        contents);
  }

  /**
   * In a cluster, refuses a collection that must be sent whole and exceeds a frame. Only trees are
   * sent in ranges.
   */
  private void requireFitsFrame(MapElements collection) {
    if (versioning.deletions() == Deletions.KEEP_TOMBSTONE
        && !(collection instanceof TreeElements)) {
      collection.requireFitsFrame();
    }
  }

  private Dot dotOf(RowVersion version, long hybridTime) {
    return new Dot(versioning.actor(), version.clock().counterOf(versioning.actor()), hybridTime);
  }

  private Entry withExpiry(@Nullable Entry current, Change.Expire expire) {
    if (current == null) {
      throw new IllegalStateException("an absent key cannot get an expiry");
    }
    long time = timeAfter(current);
    return new Entry(
        current.type(),
        versioning.advance(current.version(), time, nowMillis),
        expire.expireAtMillis(),
        time,
        current.createdMillis(),
        current.elements());
  }

  long timeAfter(@Nullable Entry seen) {
    long after = seen == null ? 0 : Math.max(seen.latestHybridTime(), seen.version().latest());
    // Not from nowMillis: a lease must hold at the present time, and a transaction may run ahead.
    long time = versioning.clock().nextAfter(after);
    if (!permit.allows(key, time)) {
      throw new LeaseEndedException();
    }
    return time;
  }
}
