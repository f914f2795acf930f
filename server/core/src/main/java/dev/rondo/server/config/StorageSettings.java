package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.Setting.ignored;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.level;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.memoryOrZero;
import static dev.rondo.server.config.ValueTypes.number;
import static dev.rondo.server.config.ValueTypes.path;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import dev.rondo.cluster.Level;
import dev.rondo.server.config.consistency.ConsistencyRule;
import dev.rondo.storage.store.StoreSettings.Fsync;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The settings of the data directory, durability, memory, and the encodings that OBJECT ENCODING
 * shows.
 */
public final class StorageSettings {
  /** The most logical databases: row keys have room for more, but each has its own counters. */
  private static final int MAX_DATABASES = 64;

  private static final String ALWAYS_ON_DISK =
      "every write goes to the commit log, and appendfsync controls fsync";

  public static final Setting<Path> DIR =
      fixed("dir", path(), Path.of("data"), "The node's data directory; created if it is missing.");

  public static final Setting<Boolean> ACCEPT_LOST_DATA =
      fixed(
          "accept-lost-data",
          yesNo(),
          false,
          "Start with the remaining data if a file in the data directory is missing or"
              + " the commit log is corrupt. A node whose keys have other replicas always does"
              + " this.");

  public static final Setting<String> BACKUP_DIR =
      fixed(
          "backup-dir",
          text(),
          "",
          "Where this node writes backups: a directory, or s3://BUCKET/PREFIX; empty for none.");

  public static final Setting<String> BACKUP_RECIPIENTS =
      fixed(
          "backup-recipients",
          text(),
          "",
          "Public keys of age to which backups are encrypted, separated by commas; none for no"
              + " encryption. A new location in an object store needs one of the two.");

  public static final Setting<String> BACKUP_S3_ENDPOINT =
      fixed(
          "backup-s3-endpoint",
          text(),
          "",
          "URL of the S3-compatible server for backups; empty for Amazon S3.");

  public static final Setting<String> BACKUP_S3_REGION =
      fixed(
          "backup-s3-region",
          text(),
          "",
          "Region of the backup bucket; empty to use AWS_REGION or the region of the AWS"
              + " profile.");

  public static final Setting<String> BACKUP_S3_CA_CERT_FILE =
      fixed(
          "backup-s3-ca-cert-file",
          text(),
          "",
          "PEM file with the CAs of the S3-compatible server; empty to use AWS_CA_BUNDLE and"
              + " the public CAs.");

  public static final Setting<Integer> BACKUP_MAX_AGE =
      changeable(
          "backup-max-age",
          integer(1, Integer.MAX_VALUE),
          36 * 3600,
          "Age of the last backup, in seconds, above which the doctor reports it as old.");

  public static final Setting<Integer> DATABASES =
      fixed("databases", integer(1, MAX_DATABASES), 16, "Number of logical databases.");

  public static final Setting<Fsync> APPENDFSYNC =
      changeable(
          "appendfsync",
          choice(List.of(Fsync.EVERYSEC, Fsync.ALWAYS, Fsync.NO)),
          Fsync.EVERYSEC,
          "When to fsync the commit log: once per second, before each reply, or when the"
              + " operating system decides.");

  public static final Setting<Boolean> APPENDONLY =
      ignored("appendonly", yesNo(), true, ALWAYS_ON_DISK);

  public static final Setting<Integer> MIN_REPLICAS_TO_WRITE =
      changeable(
              "min-replicas-to-write",
              integer(0, Integer.MAX_VALUE),
              0,
              "Writes fail with NOREPLICAS unless the key has this many live replicas in"
                  + " addition to the first. A standalone node has none.")
          .alias("min-slaves-to-write");

  public static final Setting<Integer> MIN_REPLICAS_MAX_LAG =
      changeable(
              "min-replicas-max-lag",
              integer(0, Integer.MAX_VALUE),
              10,
              "0 disables min-replicas-to-write. All other values are equivalent: a replica"
                  + " counts until it is suspected to have failed.")
          .alias("min-slaves-max-lag");

  public static final Setting<String> DBFILENAME =
      changeable(
          "dbfilename",
          text(),
          "dump.rdb",
          "Redis dump file (RDB) in dir that a standalone node loads at its first start."
              + " SAVE and BGSAVE rename the file because it is stale.");

  public static final Setting<String> APPENDFILENAME =
      fixed(
          "appendfilename",
          text(),
          "appendonly.aof",
          "Redis append-only file in dir. If it is newer than dbfilename, the first start is refused.");

  public static final Setting<String> APPENDDIRNAME =
      fixed(
          "appenddirname",
          text(),
          "appendonlydir",
          "Directory of Redis's append-only files in dir; see appendfilename.");

  public static final Setting<SavePoints> SAVE =
      ignored("save", SavePoints.TYPE, new SavePoints(List.of()), ALWAYS_ON_DISK);

  public static final Setting<Long> MIN_FREE_DISK =
      fixed(
          "min-free-disk",
          memory(0, Long.MAX_VALUE),
          1L << 30,
          "Minimum free disk space, in bytes. Below it, commands that add data are"
              + " rejected; reads and deletions still work."
              + " The default is lowered to a tenth of a volume below 10 GB.");

  public static final Setting<Integer> FLUSH_UNDO_TIME =
      changeable(
          "flush-undo-time",
          integer(0, 7 * 24 * 3600),
          1800,
          "Time in seconds for which rondo undo-flush can undo FLUSHALL and FLUSHDB; 0"
              + " disables undo. The flushed data stays on disk for that time. Use the same"
              + " value on all nodes.");

  public static final Setting<Boolean> COMPRESSION =
      changeable(
          "compression",
          yesNo(),
          true,
          "Whether new values are compressed in memory and on disk, with a dictionary that the"
              + " node learns from them.");

  public static final Setting<Integer> COMPRESSION_DICTIONARY_LIFETIME =
      changeable(
          "compression-dictionary-lifetime",
          integer(1, 365 * 24 * 3600),
          24 * 3600,
          "Time in seconds after which new values stop using a compression dictionary, which"
              + " contains fragments of earlier values.");

  public static final Setting<Integer> READ_THREADS =
      fixed(
          "read-threads",
          integer(0, 256),
          0,
          "Number of threads for disk reads; 0 uses four per event loop, limited to one"
              + " per 192 MB of heap, and at least four.");

  public static final Setting<Long> NODE_MEMORY =
      fixed(
          "node-memory",
          memoryOrZero(MemoryPlan.MIN_NODE_BYTES),
          0L,
          "Memory limit of the whole process, in bytes; 0 uses a quarter of the machine's"
              + " memory, between 1gb and 8gb, but at most 7/8 of the machine's memory.");

  public static final Setting<Level> CONSISTENCY_READ =
      changeable(
          "consistency-read",
          level(),
          Level.Named.QUORUM,
          "Default consistency level of reads: how many replicas must answer. A request"
              + " can override it.");

  public static final Setting<Level> CONSISTENCY_WRITE =
      changeable(
          "consistency-write",
          level(),
          Level.Named.QUORUM,
          "Default consistency level of writes: how many replicas must acknowledge. A"
              + " request can override it.");

  public static final Setting<List<ConsistencyRule>> CONSISTENCY_PATTERN =
      changeable(
          "consistency-pattern",
          new ConsistencyRules("pattern", true),
          List.of(),
          "Consistency levels for keys that match a glob pattern; the first matching"
              + " pattern applies. By default, the deletion of a string or a hash beats concurrent"
              + " updates in other regions, and the increments of all regions add up. deletion=final"
              + " also ends concurrent increments and additions, deletion=merge keeps all concurrent"
              + " additions and values, and counter=latest keeps only the later total.");

  public static final Setting<List<ConsistencyRule>> CONSISTENCY_USER =
      changeable(
          "consistency-user",
          new ConsistencyRules("user", false),
          List.of(),
          "Consistency levels for the requests of a user.");

  public static final Setting<Boolean> READONLY_READS_ONE =
      changeable(
          "readonly-reads-one",
          yesNo(),
          false,
          "Whether one replica answers reads after READONLY. Such reads are cheaper, but may be"
              + " stale and return a deleted session.");

  public static final Setting<Long> HASH_MAX_LISTPACK_ENTRIES =
      encoding("hash-max-listpack-entries", 512).alias("hash-max-ziplist-entries");

  public static final Setting<Long> HASH_MAX_LISTPACK_VALUE =
      encoding("hash-max-listpack-value", 64).alias("hash-max-ziplist-value");

  public static final Setting<Integer> LIST_MAX_LISTPACK_SIZE =
      changeable(
              "list-max-listpack-size",
              integer(Integer.MIN_VALUE, Integer.MAX_VALUE),
              -2,
              "Largest list for which OBJECT ENCODING reports listpack: a number of elements,"
                  + " or -1 to -5 for 4kb to 64kb.")
          .alias("list-max-ziplist-size");

  public static final Setting<Long> SET_MAX_INTSET_ENTRIES =
      encoding("set-max-intset-entries", 512);

  public static final Setting<Long> SET_MAX_LISTPACK_ENTRIES =
      encoding("set-max-listpack-entries", 128);

  public static final Setting<Long> SET_MAX_LISTPACK_VALUE = encoding("set-max-listpack-value", 64);

  public static final Setting<Long> ZSET_MAX_LISTPACK_ENTRIES =
      encoding("zset-max-listpack-entries", 128).alias("zset-max-ziplist-entries");

  public static final Setting<Long> ZSET_MAX_LISTPACK_VALUE =
      encoding("zset-max-listpack-value", 64).alias("zset-max-ziplist-value");

  public static final Setting<Long> HLL_SPARSE_MAX_BYTES =
      changeable(
          "hll-sparse-max-bytes",
          memory(0, Long.MAX_VALUE),
          3000L,
          "Maximum size of a HyperLogLog in the sparse encoding, in bytes.");

  static final List<Setting<?>> ALL =
      List.of(
          DIR,
          ACCEPT_LOST_DATA,
          BACKUP_DIR,
          BACKUP_RECIPIENTS,
          BACKUP_S3_ENDPOINT,
          BACKUP_S3_REGION,
          BACKUP_MAX_AGE,
          BACKUP_S3_CA_CERT_FILE,
          DATABASES,
          APPENDFSYNC,
          APPENDONLY,
          DBFILENAME,
          APPENDFILENAME,
          APPENDDIRNAME,
          MIN_REPLICAS_TO_WRITE,
          MIN_REPLICAS_MAX_LAG,
          SAVE,
          MIN_FREE_DISK,
          FLUSH_UNDO_TIME,
          COMPRESSION,
          COMPRESSION_DICTIONARY_LIFETIME,
          READ_THREADS,
          NODE_MEMORY,
          CONSISTENCY_READ,
          CONSISTENCY_WRITE,
          CONSISTENCY_PATTERN,
          CONSISTENCY_USER,
          READONLY_READS_ONE,
          HASH_MAX_LISTPACK_ENTRIES,
          HASH_MAX_LISTPACK_VALUE,
          LIST_MAX_LISTPACK_SIZE,
          SET_MAX_INTSET_ENTRIES,
          SET_MAX_LISTPACK_ENTRIES,
          SET_MAX_LISTPACK_VALUE,
          ZSET_MAX_LISTPACK_ENTRIES,
          ZSET_MAX_LISTPACK_VALUE,
          HLL_SPARSE_MAX_BYTES);

  private StorageSettings() {}

  private static Setting<Long> encoding(String name, long defaultValue) {
    return changeable(
        name,
        number(0, Long.MAX_VALUE),
        defaultValue,
        "Largest size for which OBJECT ENCODING reports the compact encoding.");
  }

  /** How many live replicas a write needs beside the first; a lag of 0 disables the check. */
  public static int minReplicas(Config config) {
    return config.get(MIN_REPLICAS_MAX_LAG) == 0 ? 0 : config.get(MIN_REPLICAS_TO_WRITE);
  }

  /**
   * The effective {@code min-free-disk}: the default would leave a small volume no room for data.
   */
  public static long minFreeDisk(Config config) {
    long bytes = config.get(MIN_FREE_DISK);
    if (bytes != MIN_FREE_DISK.defaultValue()) {
      return bytes;
    }
    // the data directory may not exist yet
    return Stream.iterate(config.get(DIR).toAbsolutePath(), Objects::nonNull, Path::getParent)
        .map(path -> path.toFile().getTotalSpace())
        .filter(volume -> volume > 0)
        .findFirst()
        .map(volume -> Math.min(bytes, volume / 10))
        .orElse(bytes);
  }
}
