package dev.rondo.server.command.scan;

import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WHOLE_KEYSPACE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;

/** Declares the commands that iterate over a database. */
public final class ScanCommands {
  /** The maximum number of keys per chunk. */
  private static final int MAX_CHUNK_KEYS = 1000;

  /**
   * The maximum number of partly filled chunks per SCAN call. High enough to scan a database that
   * is sparse among the others in few calls, and low enough to keep each call short.
   */
  private static final int MAX_SPARSE_CHUNKS = 64;

  private final RandomGenerator random;

  public ScanCommands(RandomGenerator random) {
    this.random = random;
  }

  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("scan", -2, GENERIC, ScanCommands::scan)
            .flags(READONLY, WHOLE_KEYSPACE)
            .tips("nondeterministic_output", "request_policy:special")
            .complexity("O(1) per call, O(N) for a full iteration with N keys")
            .since("2.8.0")
            .summary("Iterates over the keys of the selected database with a cursor."),
        CommandSpec.named("keys", 2, GENERIC, ScanCommands::keys)
            .flags(READONLY, WHOLE_KEYSPACE)
            .categories("dangerous")
            .tips("request_policy:all_shards", "nondeterministic_output_order")
            .complexity("O(N) with N keys in the database")
            .since("1.0.0")
            .summary("Lists the keys of the selected database that match a pattern."),
        CommandSpec.named("randomkey", 1, GENERIC, this::randomKey)
            .flags(READONLY, WHOLE_KEYSPACE)
            .tips("request_policy:all_shards", "nondeterministic_output")
            .since("1.0.0")
            .summary("Returns a random key of the selected database."));
  }

  private static void scan(Invocation call) {
    long cursor = ScanCursor.parse(call.argument(1));
    ScanOptions options = ScanOptions.parse(call.arguments(), 2);
    if (ScanCursor.isBeyondEnd(cursor) || isEmpty(call)) {
      call.reply(out -> writeScan(out, ScanChunk.END, List.of()));
      return;
    }
    Scan scan = new Scan(options, call.workCharge());
    ChunkChain.read(
        call,
        cursor,
        scan.chunkKeys,
        scan::wantsMore,
        call.answering((next, out) -> writeScan(out, next, scan.found)));
  }

  /** The progress and results of one SCAN call. */
  private static final class Scan {
    final int chunkKeys;
    final List<byte[]> found = new ArrayList<>();
    private final ScanOptions options;
    private final WorkMemory memory;
    private long keysToGo;
    private int sparseChunks;

    Scan(ScanOptions options, WorkMemory memory) {
      this.memory = memory;
      this.options = options;
      this.keysToGo = options.count();
      this.chunkKeys = (int) Math.min(options.count(), MAX_CHUNK_KEYS);
    }

    boolean wantsMore(ScanChunk chunk) {
      for (ScanChunk.Row row : chunk.rows()) {
        if (options.shows(row)) {
          found.add(memory.keep(row.key().bytes()));
        }
      }
      keysToGo -= chunk.rows().size();
      if (chunk.rows().size() < chunkKeys) {
        sparseChunks++;
      }
      return keysToGo > 0 && sparseChunks < MAX_SPARSE_CHUNKS;
    }
  }

  private static void writeScan(ReplyWriter out, long nextCursor, List<byte[]> keys) {
    out.array(2);
    out.bulk(ScanCursor.text(nextCursor));
    writeKeys(out, keys);
  }

  private static void writeKeys(ReplyWriter out, List<byte[]> keys) {
    out.array(keys.size());
    for (byte[] key : keys) {
      out.bulk(key);
    }
  }

  private static void keys(Invocation call) {
    KeyFilter filter = KeyFilter.matching(call.argument(1));
    byte[] only = filter.literalOrNull();
    if (only != null) {
      oneKey(call, new Key(call.session().database(), only));
      return;
    }
    if (isEmpty(call)) {
      call.reply(ReplyWriter::emptyArray);
      return;
    }
    List<byte[]> found = new ArrayList<>();
    ChunkChain.read(
        call,
        ScanChunk.END,
        MAX_CHUNK_KEYS,
        chunk -> {
          for (ScanChunk.Row row : chunk.rows()) {
            if (filter.shows(row)) {
              found.add(call.workCharge().keep(row.key().bytes()));
            }
          }
          return true;
        },
        call.answering((_, out) -> writeKeys(out, found)));
  }

  private static void oneKey(Invocation call, Key key) {
    BitSet slots = call.coveredSlots();
    if (slots != null && !slots.get(key.slot())) {
      call.reply(ReplyWriter::emptyArray);
    } else {
      call.inspect(
          key,
          false,
          (entry, out) -> writeKeys(out, entry == null ? List.of() : List.of(key.bytes())));
    }
  }

  private void randomKey(Invocation call) {
    if (isEmpty(call)) {
      call.reply(ReplyWriter::nil);
      return;
    }
    new RandomKey(call, random).start();
  }

  /** Avoids scanning past the keys of all other databases. */
  private static boolean isEmpty(Invocation call) {
    return call.keyspace().isEmpty(call.session().database());
  }
}
