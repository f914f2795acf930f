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
import org.jspecify.annotations.Nullable;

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

  private static final int MARKER_BYTES = 40;

  /**
   * Ends a diskless transfer, and so the output of {@code redis-cli --rdb -}. A dump's own last
   * bytes cannot match, because one of them is {@link DumpRecords#END}.
   */
  private static final Pattern MARKER = Pattern.compile("[0-9a-f]{" + MARKER_BYTES + "}");

  private static final String UNKNOWN_RECORD = "it has a record in a format that is not supported";

  private final Path path;
  private final long size;
  private final int version;
  private final int footerBytes;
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
    this.size = sizeWithoutEndMarker(path);
    this.version = version;
    this.footerBytes = version >= FIRST_WITH_CHECKSUM ? Long.BYTES : 0;
    if ((bytesBefore(path, size, 1 + footerBytes).get() & 0xff) != DumpRecords.END) {
      throw withWrongEnd("its end is missing");
    }
    this.checksum = checksumOf(path, size - footerBytes);
    long expected = storedChecksum(size);
    if (expected != 0 && expected != checksum) {
      throw withWrongEnd("its checksum is wrong");
    }
    this.sizes = count(expected != 0);
    if (expected == 0) {
      decodeAll();
    }
  }

  private static long sizeWithoutEndMarker(Path path) throws IOException {
    long size = Files.size(path);
    boolean isMarked =
        size > HEADER_BYTES + MARKER_BYTES
            && MARKER.matcher(ISO_8859_1.decode(bytesBefore(path, size, MARKER_BYTES))).matches();
    return isMarked ? size - MARKER_BYTES : size;
  }

  /** The checksum of a dump that ends at a position; 0 if it has none, as with rdbchecksum off. */
  private long storedChecksum(long end) throws IOException {
    return footerBytes == 0 ? 0 : bytesBefore(path, end, footerBytes).getLong();
  }

  /**
   * The failure of a file that does not end as a dump does. It may still begin with a whole one.
   */
  private IOException withWrongEnd(String damage) throws IOException {
    try (InputStream in = records()) {
      DumpInput input = new DumpInput(in, size, _ -> {});
      var _ = new DumpRecords(input, version).count();
      long end = HEADER_BYTES + input.position() + footerBytes;
      if (end < size && storedChecksum(end) == checksumOf(path, end - footerBytes)) {
        return unreadable("%d bytes of something else follow the dump".formatted(size - end));
      }
      return damaged(damage);
    } catch (BadPayloadException | UnsupportedRdbTypeException _) {
      return damaged(damage);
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

  private static ByteBuffer bytesBefore(Path path, long end, int count) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(end - count);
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

  /**
   * @param isIntact whether a checksum has shown that the bytes are those that were written
   */
  private Map<Integer, Long> count(boolean isIntact) throws IOException {
    try (InputStream in = records()) {
      DumpInput input = new DumpInput(in, size, _ -> {});
      Map<Integer, Long> counted = new DumpRecords(input, version).count();
      if (HEADER_BYTES + input.position() + footerBytes != size) {
        throw isIntact
            ? unreadable(UNKNOWN_RECORD)
            : damaged("its records end before the file does");
      }
      return counted;
    } catch (BadPayloadException _) {
      throw isIntact ? unreadable(UNKNOWN_RECORD) : damaged("a record is invalid");
    } catch (UnsupportedRdbTypeException e) {
      throw unreadable(e.getMessage());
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

  private IOException unreadable(@Nullable String why) {
    return new IOException(path + " cannot be read: " + why);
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
      throw unreadable(e.getMessage());
    }
  }
}
