package dev.rondo.server.redis.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.key.Key;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Writes a dump file that Redis loads. The file gets its name only in {@link #commit}, so a failure
 * leaves an earlier file of that name as it is. Only its owner may read it. Not thread-safe.
 *
 * <p>The file has the lowest RDB version that its values allow, from that of Redis 7.0 on unless
 * its target is older.
 */
public final class DumpWriter implements Closeable {
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path path;
  private final Path unfinished;
  private final FileChannel channel;
  private final OutputStream out;
  private final RdbWriter record = new RdbWriter(BUFFER_BYTES);
  private final TargetServer target;
  private int version;
  private int database = -1;
  private long keys;
  private long hashesWithoutTtls;
  private long omittedLibraries;

  public DumpWriter(Path path, TargetServer target) throws IOException {
    this.target = target;
    this.version = Math.min(target.version(), RdbPayload.REDIS_7_0_VERSION);
    this.path = path.toAbsolutePath();
    Path directory = this.path.resolveSibling(".").normalize();
    if (!Files.isDirectory(directory) || Files.isDirectory(path)) {
      throw new IOException(path + " is not a file name in an existing directory");
    }
    this.unfinished = Files.createTempFile(directory, path.getFileName() + ".", ".unfinished");
    unfinished.toFile().deleteOnExit();
    this.channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
    this.out =
        new BufferedOutputStream(
            Channels.newOutputStream(channel.position(DumpFile.HEADER_BYTES)), BUFFER_BYTES);
  }

  /** Adds the libraries in a payload of FUNCTION DUMP. */
  public void functions(byte[] payload) throws IOException {
    for (byte[] library : FunctionPayload.restore(payload)) {
      if (!target.loads(RdbPayload.REDIS_7_0_VERSION)) {
        omittedLibraries++;
        continue;
      }
      record.writeByte(DumpRecords.LIBRARY);
      record.writeString(library);
      writeRecord();
    }
  }

  /**
   * Adds a key that the file does not have yet.
   *
   * @param payload as DUMP gives it
   * @param expireAtMillis {@link Entry#NO_EXPIRY} for none
   */
  public void key(Key key, byte[] payload, long expireAtMillis) throws IOException {
    if (target.loads(RdbPayload.versionOf(payload))) {
      add(key, List.of(payload).iterator(), expireAtMillis);
    } else {
      key(key, new RdbPayload().restore(payload), expireAtMillis);
    }
  }

  /** As {@link #key(Key, byte[], long)}, for a value of any size. */
  public void key(Key key, RestoredValue value, long expireAtMillis) throws IOException {
    boolean hasTtls = value instanceof HashValue hash && hash.hasExpiries();
    hashesWithoutTtls += hasTtls && target.version() < RdbPayload.REDIS_7_4_VERSION ? 1 : 0;
    add(
        key,
        new RdbPayload(hasTtls ? target.version() : version).dumpInParts(value),
        expireAtMillis);
  }

  private void add(Key key, Iterator<byte[]> payload, long expireAtMillis) throws IOException {
    if (key.database() != database) {
      database = key.database();
      record.writeByte(DumpRecords.DATABASE);
      record.writeLength(database);
    }
    if (expireAtMillis != Entry.NO_EXPIRY) {
      record.writeByte(DumpRecords.EXPIRY_MILLIS);
      record.writeLittleEndian(expireAtMillis, Long.BYTES);
    }
    // the name stands between the type and the value
    byte[] part = payload.next();
    record.writeByte(part[0]);
    record.writeString(key.bytes());
    writeRecord();
    int from = 1;
    for (; payload.hasNext(); part = payload.next(), from = 0) {
      write(part, from, part.length);
    }
    write(part, from, part.length - RdbPayload.FOOTER_BYTES);
    version = Math.max(version, RdbPayload.versionOf(part));
    keys++;
  }

  /** In slices, because a channel copies what it is given into native memory. */
  private void write(byte[] bytes, int from, int end) throws IOException {
    for (int at = from; at < end; at += Math.min(BUFFER_BYTES, end - at)) {
      out.write(bytes, at, Math.min(BUFFER_BYTES, end - at));
    }
  }

  private void writeRecord() throws IOException {
    write(record.toByteArray(), 0, record.size());
    record.clear();
  }

  public long keys() {
    return keys;
  }

  /** What the file lacks because of its target, and which servers cannot load it. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (hashesWithoutTtls > 0) {
      warnings.add(
          "%s has no TTLs of hash fields, so the fields of %,d hashes will not expire"
              .formatted(target, hashesWithoutTtls));
    }
    if (omittedLibraries > 0) {
      warnings.add(
          "%s has no functions, so %,d libraries were omitted".formatted(target, omittedLibraries));
    }
    if (version == RdbPayload.REDIS_7_4_VERSION) {
      warnings.add(
          "some hash fields have TTLs, so only Redis 7.4 and later load this file; for Valkey or"
              + " an older Redis, use --for");
    }
    return warnings;
  }

  /** Completes the file, reads it back, and gives it its name durably. */
  public void commit() throws IOException {
    out.write(DumpRecords.END);
    out.flush();
    String magic = version == RdbPayload.VALKEY_9_VERSION ? "VALKEY%03d" : "REDIS%04d";
    ByteBuffer header = ByteBuffer.wrap(magic.formatted(version).getBytes(US_ASCII));
    while (header.hasRemaining()) {
      channel.write(header, header.position());
    }
    record.writeLittleEndian(DumpFile.checksumOf(unfinished, channel.size()), Long.BYTES);
    writeRecord();
    out.flush();
    channel.force(true);
    long found =
        DumpFile.open(unfinished).sizes().values().stream().mapToLong(Long::longValue).sum();
    if (found != keys) {
      throw new IOException("%s has %d keys instead of %d".formatted(unfinished, found, keys));
    }
    DurableFiles.move(unfinished, path);
  }

  /** Deletes the file, unless it was committed. */
  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(unfinished);
    }
  }
}
