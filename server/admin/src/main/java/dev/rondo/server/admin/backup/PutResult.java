package dev.rondo.server.admin.backup;

/** The reply to BACKUP PUT, with its number. With DRYRUN it says what would happen. */
public enum PutResult {
  UNCHANGED(0),
  WRITTEN(1),

  /** The key does not exist. Only with EXISTING, which skips it, and with DRYRUN. */
  ABSENT(2);

  private final int number;

  PutResult(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
