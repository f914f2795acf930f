package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import java.util.List;

/**
 * The record that a transaction has committed: {@code cluster/TRANSACTIONS.md}, "The transaction
 * table".
 *
 * @param nowMillis the time at which its work ran
 * @param keys the keys that have its write intent
 */
record TransactionRecord(long nowMillis, List<UsedKey> keys) {
  private static final int VERSION = 1;

  byte[] encode() {
    return LeaseholderCodec.write(keys, new FieldWriter().u8(VERSION).i64(nowMillis)).done();
  }

  /** Throws an unchecked exception when the bytes cannot be decoded. */
  static TransactionRecord decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(VERSION);
    TransactionRecord entry = new TransactionRecord(in.i64(), LeaseholderCodec.used(in));
    in.end();
    return entry;
  }
}
