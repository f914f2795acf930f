package dev.rondo.cluster.transaction;

import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.transport.FieldReader;
import dev.rondo.cluster.transport.FieldWriter;
import java.util.List;

/**
 * A committed transaction as its ledger has it: {@code cluster/TRANSACTIONS.md}, "The ledger".
 *
 * @param nowMillis the time at which its work ran
 * @param keys those that it has marked
 */
record LedgerEntry(long nowMillis, List<UsedKey> keys) {
  private static final int VERSION = 1;

  byte[] encode() {
    return HolderCodec.write(keys, new FieldWriter().u8(VERSION).i64(nowMillis)).done();
  }

  /** Throws an unchecked exception when the bytes cannot be decoded. */
  static LedgerEntry decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(VERSION);
    LedgerEntry entry = new LedgerEntry(in.i64(), HolderCodec.used(in));
    in.end();
    return entry;
  }
}
