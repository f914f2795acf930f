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
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A dump file, as SAVE and BGSAVE of Redis and Valkey write it. Immutable, for any thread. */
public final class DumpFile {
  /** Redis's files begin with REDIS0011, those of Valkey 9 with VALKEY080. */
  private static final Pattern HEADER = Pattern.compile("(REDIS|VALKEY)(\\d+)");

  static final int HEADER_BYTES = 9;
  private static final int BUFFER_BYTES = 1 << 16;

  /** Since this version a checksum follows the last byte. */
  private static final int FIRST_WITH_CHECKSUM = 5;

  /** The RDB version of Redis 8.8. */
  private static final int NEWEST_REDIS_VERSION = 14;

  private final Path path;
  private final long size;
  private final int version;
  private final long checksum;
  private final Map<Integer, Long> sizes;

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

  private DumpFile(Path path, int version) throws IOException {
    this.path = path;
    this.size = Files.size(path);
    this.version = version;
    int footerBytes = version >= FIRST_WITH_CHECKSUM ? Long.BYTES : 0;
    ByteBuffer tail = tail(1 + footerBytes);
    if ((tail.get() & 0xff) != DumpRecords.END) {
      throw damaged("its end is missing");
    }
    this.checksum = checksumOf(path, size - footerBytes);
    long expected = footerBytes == 0 ? 0 : tail.getLong(); // 0 where rdbchecksum is off
    if (expected != 0 && expected != checksum) {
      throw damaged("its checksum is wrong");
    }
    this.sizes = count(footerBytes);
    if (expected == 0) {
      decodeAll();
    }
  }

  /**
   * Opens a file, and checks all of it.
   *
   * @throws IOException if it is not a dump file, or is damaged
   */
  public static DumpFile open(Path path) throws IOException {
    if (!Files.isRegularFile(path)) {
      throw new IOException("there is no file " + path);
    }
    Matcher header = headerOf(path);
    if (!header.matches() || Files.size(path) == HEADER_BYTES) {
      throw new IOException(path + " is not a dump file of Redis or Valkey");
    }
    int version = Integer.parseInt(header.group(2));
    if (version > NEWEST_REDIS_VERSION && version != RdbPayload.VALKEY_9_VERSION) {
      throw new IOException(
          "%s has version %d, which is not known: import from the running server instead"
              .formatted(path, version));
    }
    return new DumpFile(path, version);
  }

  /** Whether there is a file that begins like a dump. */
  public static boolean hasHeader(Path path) throws IOException {
    return Files.isRegularFile(path) && headerOf(path).matches();
  }

  private static Matcher headerOf(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return HEADER.matcher(new String(in.readNBytes(HEADER_BYTES), ISO_8859_1));
    }
  }

  private ByteBuffer tail(int count) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(size - count);
      return ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(count), count))
          .order(ByteOrder.LITTLE_ENDIAN);
    }
  }

  /** The checksum of the first bytes of a file. */
  static long checksumOf(Path path, long length) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long crc = 0;
    try (InputStream in = Files.newInputStream(path)) {
      for (long left = length; left > 0; ) {
        int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (read < 0) {
          throw new IOException(path + " became shorter while it was read");
        }
        crc = Crc64.continued(crc, buffer, 0, read);
        left -= read;
      }
    }
    return crc;
  }

  private Map<Integer, Long> count(int footerBytes) throws IOException {
    try (InputStream in = records()) {
      DumpInput input = new DumpInput(in, size, _ -> {});
      Map<Integer, Long> counted = new DumpRecords(input, version).count();
      if (HEADER_BYTES + input.position() + footerBytes != size) {
        throw damaged("its records end before the file does");
      }
      return counted;
    } catch (BadPayloadException _) {
      throw damaged("a record is invalid");
    } catch (UnsupportedRdbTypeException e) {
      throw unreadable(e);
    }
  }

  /** Without a checksum, only decoding finds corruption inside a value. */
  private void decodeAll() throws IOException {
    RdbPayload payloads = new RdbPayload();
    read(
        new Receiver() {
          @Override
          public void key(Key key, byte[] payload, long expireAtMillis) throws IOException {
            try {
              if (payload[0] == RdbType.STRING) {
                var _ = payloads.restore(payload);
              } else if (payload[0] != RdbType.MODULE && payload[0] != RdbType.ARRAY) {
                payloads.restoreInParts(payload, _ -> {});
              }
            } catch (BadPayloadException _) {
              throw damaged("the value of " + key + " is invalid");
            }
          }

          @Override
          public void functions(byte[] payload) {}
        },
        _ -> {});
  }

  private InputStream records() throws IOException {
    InputStream in = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES);
    in.readNBytes(HEADER_BYTES);
    return in;
  }

  private IOException unreadable(RuntimeException cause) {
    return new IOException(path + " cannot be read: " + cause.getMessage(), cause);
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

  /** Identifies the content, also if the file stores no checksum. */
  public long checksum() {
    return checksum;
  }

  /** How many keys each database has, including expired ones. */
  public Map<Integer, Long> sizes() {
    return Map.copyOf(sizes);
  }

  /**
   * Reads the whole file.
   *
   * @param progress receives the number of newly read bytes
   * @throws IOException when the receiver throws it, or the file cannot be understood
   */
  public void read(Receiver receiver, LongConsumer progress) throws IOException {
    try (InputStream in = records()) {
      new DumpRecords(new DumpInput(in, size, progress), version).read(receiver);
    } catch (BadPayloadException | UnsupportedRdbTypeException e) {
      throw unreadable(e);
    }
  }
}
