package dev.rondo.server.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A dump file, as SAVE and BGSAVE of Redis and Valkey write it. Immutable, for any thread. */
public final class DumpFile {
  /** Redis's files begin with REDIS0011, those of Valkey 9 with VALKEY080. */
  private static final Pattern HEADER = Pattern.compile("(REDIS|VALKEY)(\\d+)");

  private static final int HEADER_BYTES = 9;
  private static final int BUFFER_BYTES = 1 << 16;

  /** Since this version a checksum follows the last byte. */
  private static final int FIRST_WITH_CHECKSUM = 5;

  /** The RDB version of Redis 8.8. */
  private static final int NEWEST_REDIS_VERSION = 14;

  private static final int END = 0xff;

  private final Path path;
  private final long size;
  private final int version;

  /** Receives what is in the file, in its order. */
  public interface Receiver {
    /**
     * A key.
     *
     * @param payload as DUMP gives it
     * @param expireAtMillis {@link Entry#NO_EXPIRY} for none
     */
    void key(Key key, byte[] payload, long expireAtMillis) throws IOException;

    /**
     * A library of functions.
     *
     * @param payload as FUNCTION DUMP gives it
     */
    void functions(byte[] payload) throws IOException;
  }

  private DumpFile(Path path, long size, int version) {
    this.path = path;
    this.size = size;
    this.version = version;
  }

  /**
   * Opens a file.
   *
   * @throws IOException if it is not a dump file, or is damaged
   */
  public static DumpFile open(Path path) throws IOException {
    if (!Files.isRegularFile(path)) {
      throw new IOException("there is no file " + path);
    }
    long size = Files.size(path);
    Matcher header;
    try (InputStream in = Files.newInputStream(path)) {
      header = HEADER.matcher(new String(in.readNBytes(HEADER_BYTES), ISO_8859_1));
    }
    if (!header.matches() || size == HEADER_BYTES) {
      throw new IOException(path + " is not a dump file of Redis or Valkey");
    }
    int version = Integer.parseInt(header.group(2));
    if (version > NEWEST_REDIS_VERSION && version != RdbPayload.VALKEY_9_VERSION) {
      throw new IOException(
          "%s has version %d, which is not known: import from the running server instead"
              .formatted(path, version));
    }
    DumpFile file = new DumpFile(path, size, version);
    file.verify();
    return file;
  }

  private void verify() throws IOException {
    int footerBytes = version >= FIRST_WITH_CHECKSUM ? Long.BYTES : 0;
    byte[] buffer = new byte[BUFFER_BYTES];
    long crc = 0;
    int last = 0;
    try (InputStream in = Files.newInputStream(path)) {
      for (long left = size - footerBytes; left > 0; ) {
        int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (read < 0) {
          throw damaged("it became shorter");
        }
        crc = Crc64.continued(crc, buffer, 0, read);
        last = buffer[read - 1] & 0xff;
        left -= read;
      }
      if (last != END) {
        throw damaged("its end is missing");
      }
      if (footerBytes > 0) {
        long expected =
            ByteBuffer.wrap(in.readNBytes(footerBytes)).order(ByteOrder.LITTLE_ENDIAN).getLong();
        // 0 where rdbchecksum is off
        if (expected != 0 && expected != crc) {
          throw damaged("its checksum is wrong");
        }
      }
    }
  }

  private IOException damaged(String how) {
    return new IOException(path + " is damaged: " + how);
  }

  public Path path() {
    return path;
  }

  public long size() {
    return size;
  }

  /**
   * Reads the whole file.
   *
   * @param progress receives the number of newly read bytes
   * @throws IOException when the receiver throws it, or the file cannot be understood
   */
  public void read(Receiver receiver, LongConsumer progress) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES)) {
      in.skipNBytes(HEADER_BYTES);
      new DumpRecords(new DumpInput(in, size, progress), version).read(receiver);
    } catch (BadPayloadException | UnsupportedRdbTypeException e) {
      throw new IOException(path + " cannot be read: " + e.getMessage(), e);
    }
  }
}
