package dev.rondo.storage.memory;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import org.jspecify.annotations.Nullable;

/** A copy of a row as it was when its generation ended, for the table's writer. Not thread-safe. */
public final class ChangedRow {
  private final int rowHash;
  private final byte[] rowKey;
  private final byte[] value;
  private final boolean hasNewContents;
  private final boolean changesIndex;

  private final @Nullable Elements elements;
  private ReplacedRow replaced;
  private boolean isLookedUp;
  private @Nullable ReplacedTrees trees;
  private @Nullable Key key;
  private @Nullable StoredRow row;

  /** Copies a row; called under the row's latch. */
  ChangedRow(int rowHash, Head head, Generation generation) {
    Contents contents = generation.rows.contents;
    this.rowHash = rowHash;
    this.rowKey = head.copyRowKey();
    this.value = head.copyValue();
    this.hasNewContents = head.is(Head.NEW_CONTENTS);
    this.changesIndex = head.changesIndex();
    this.replaced = head.replaced(StoredRow.NOT_INDEXED);
    long handle = hasNewContents ? head.contents() : Contents.NONE;

    this.elements = Contents.isObject(handle) ? contents.elements(handle) : null;
    this.trees = generation.trees.isEmpty() ? null : generation.trees.get(key());
  }

  int rowHash() {
    return rowHash;
  }

  public byte[] rowKey() {
    return rowKey;
  }

  /** The physical key. */
  public Key key() {
    if (key == null) {
      key = RowKey.decode(ByteCursor.wrap(rowKey));
    }
    return key;
  }

  public boolean isRemoved() {
    return value.length == 0;
  }

  /** The value to write to the table: a short row or a head. */
  public byte[] value() {
    return value;
  }

  /** Whether the table's body, if it has one, is not this row's any more. */
  public boolean hasNewContents() {
    return hasNewContents;
  }

  /** Whether the row's body is in the body log, so that any body in the table is obsolete. */
  public boolean hasLoggedBody() {
    Body body = row().body();
    return body != null && body.isLogged();
  }

  /** A tree, or a new body for the table; null for other contents. */
  public @Nullable Elements elements() {
    return elements;
  }

  /** The row, which is loaded if there are {@link #elements}. */
  public StoredRow row() {
    if (row == null) {
      StoredRow head =
          isRemoved() ? StoredRow.ABSENT : EntryCodec.decodeVersion(ByteCursor.wrap(value));
      row = elements == null ? head : head.with(elements);
    }
    return row;
  }

  /**
   * The table's row that this one replaces. Its time in the expiry index is known only if {@link
   * #changesIndex}.
   */
  public ReplacedRow replaced() {
    return replaced;
  }

  /** Whether the row's time in the expiry index differs from that of the table's row. */
  public boolean changesIndex() {
    return changesIndex || isLookedUp;
  }

  /** The table's trees that this row replaces; null if neither the table's row nor this has one. */
  public @Nullable ReplacedTrees trees() {
    return trees;
  }

  /** Notes the version of the table's row, which was {@linkplain ReplacedRow#isUnknown unknown}. */
  public void replaces(StoredRow inTable) {
    replaced = ReplacedRow.of(inTable);
    isLookedUp = true;
    if (trees != null) {
      trees.replaces(inTable);
    } else if (inTable.entry().elements().collection() != 0) {
      trees = new ReplacedTrees(inTable);
    }
  }
}
