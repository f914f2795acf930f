package dev.rondo.storage.table;

import java.nio.charset.StandardCharsets;

/** The column families of the table; {@code storage/FORMAT.md} specifies their rows. */
public enum Family {
  /** Short rows, the heads of the others, and the roots of trees. */
  ROWS("default"),
  /** The expiry index. */
  EXPIRY("expiry"),
  /** What concerns the whole store. */
  META("meta"),
  /** The writes that other nodes miss. */
  HINTS("hints"),
  /** The trees of large collections, and the parts of large bodies. */
  PAGES("pages"),
  /** The contents of the rows that have a head, unless the body log has them. */
  BODIES("bodies");

  private final String storedName;

  Family(String storedName) {
    this.storedName = storedName;
  }

  byte[] storedName() {
    return storedName.getBytes(StandardCharsets.US_ASCII);
  }
}
