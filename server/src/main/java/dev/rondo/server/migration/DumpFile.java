package dev.rondo.server.migration;

import static com.moilioncircle.redis.replicator.Constants.RDB_TYPE_HASH_METADATA;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.moilioncircle.redis.replicator.Configuration;
import com.moilioncircle.redis.replicator.RedisRdbReplicator;
import com.moilioncircle.redis.replicator.event.Event;
import com.moilioncircle.redis.replicator.event.PostRdbSyncEvent;
import com.moilioncircle.redis.replicator.io.RedisInputStream;
import com.moilioncircle.redis.replicator.rdb.BaseRdbParser;
import com.moilioncircle.redis.replicator.rdb.datatype.ContextKeyValuePair;
import com.moilioncircle.redis.replicator.rdb.dump.DumpRdbVisitor;
import com.moilioncircle.redis.replicator.rdb.dump.datatype.DumpFunction;
import com.moilioncircle.redis.replicator.rdb.dump.datatype.DumpKeyValuePair;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.RdbPayload;
import dev.rondo.server.rdb.RestoredValue.HashValue;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A dump file, as SAVE and BGSAVE of Redis and Valkey write it. Immutable, for any thread. */
final class DumpFile {
  /** Redis's files begin with REDIS0011, those of Valkey 9 with VALKEY080. */
  private static final Pattern HEADER = Pattern.compile("(REDIS|VALKEY)(\\d+)");

  private static final int HEADER_BYTES = 9;
  private static final int BUFFER_BYTES = 1 << 16;

  /** Since this version a checksum follows the last byte. */
  private static final int FIRST_WITH_CHECKSUM = 5;

  /** The RDB version of Redis 7.4 to 8.4. */
  private static final int NEWEST_REDIS_VERSION = 12;

  private static final int VALKEY_9_VERSION = 80;

  /** Valkey's type byte for hashes with expiring fields. */
  private static final int HASH_OF_VALKEY = 22;

  private static final int END = 0xff;

  private final Path path;
  private final long size;
  private final int version;

  /** Receives what is in the file, in its order. */
  interface Receiver {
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
  static DumpFile open(Path path) throws IOException {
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
    if (version > NEWEST_REDIS_VERSION && version != VALKEY_9_VERSION) {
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

  Path path() {
    return path;
  }

  long size() {
    return size;
  }

  /**
   * Reads the whole file.
   *
   * @param progress receives the number of newly read bytes
   * @throws IOException when the receiver throws it, or the file cannot be understood
   */
  void read(Receiver receiver, LongConsumer progress) throws IOException {
    boolean[] isWhole = {false};
    @Nullable Throwable[] failure = {null};
    try (InputStream in = new Counting(Files.newInputStream(path), progress);
        RedisRdbReplicator reader = new RedisRdbReplicator(in, configuration())) {
      reader.setRdbVisitor(new Visitor(reader));
      reader.addEventListener(
          (from, event) -> {
            isWhole[0] |= event instanceof PostRdbSyncEvent;
            try {
              give(event, receiver);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      reader.addExceptionListener((from, thrown, event) -> failure[0] = thrown);
      reader.open();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (RuntimeException | AssertionError e) {
      // the library reports undecodable data with these exceptions
      throw new IOException(path + " cannot be read: " + e.getMessage(), e);
    }
    Throwable thrown = failure[0];
    if (thrown != null) {
      throw new IOException(path + ": " + thrown, thrown);
    }
    if (!isWhole[0]) {
      throw damaged("its end is missing");
    }
  }

  private static Configuration configuration() {
    return Configuration.defaultSetting().setUseDefaultExceptionListener(false);
  }

  private static void give(Event event, Receiver receiver) throws IOException {
    if (event instanceof DumpKeyValuePair pair) {
      receiver.key(
          new Key((int) pair.getDb().getDbNumber(), pair.getKey()),
          pair.getValue(),
          expireAtMillis(pair));
    } else if (event instanceof DumpFunction function) {
      receiver.functions(function.getSerialized());
    }
  }

  private static long expireAtMillis(DumpKeyValuePair pair) {
    Long value = pair.getExpiredValue();
    if (value == null) {
      return Entry.NO_EXPIRY;
    }
    return switch (pair.getExpiredType()) {
      case SECOND -> value * 1000;
      case MS -> value;
      case NONE -> Entry.NO_EXPIRY;
    };
  }

  /** Creates payloads, including for Valkey 9 types that the library does not support. */
  private final class Visitor extends DumpRdbVisitor {
    Visitor(RedisRdbReplicator reader) {
      super(reader);
    }

    @Override
    public String applyMagic(RedisInputStream in) throws IOException {
      return in.readString(HEADER_BYTES);
    }

    @Override
    public int applyVersion(RedisInputStream in) {
      return DumpFile.this.version;
    }

    /** Reads Valkey's hashes with expiring fields through the method for Redis's type. */
    @Override
    public int applyType(RedisInputStream in) throws IOException {
      int type = super.applyType(in);
      return isValkey() && type == HASH_OF_VALKEY ? RDB_TYPE_HASH_METADATA : type;
    }

    private boolean isValkey() {
      return DumpFile.this.version == VALKEY_9_VERSION;
    }

    @Override
    public Event applyHashMetadata(RedisInputStream in, int rdbVersion, ContextKeyValuePair context)
        throws IOException {
      if (!isValkey()) {
        return super.applyHashMetadata(in, rdbVersion, context);
      }
      BaseRdbParser parser = new BaseRdbParser(in);
      DumpKeyValuePair pair = new DumpKeyValuePair();
      pair.setKey(parser.rdbLoadEncodedStringObject().first());
      List<HashValue.Field> fields = new ArrayList<>();
      for (long left = parser.rdbLoadLen().len; left > 0; left--) {
        byte[] name = parser.rdbLoadEncodedStringObject().first();
        byte[] value = parser.rdbLoadEncodedStringObject().first();
        long expireAtMillis = parser.rdbLoadMillisecondTime();
        fields.add(
            new HashValue.Field(
                name, value, expireAtMillis < 0 ? Entry.NO_EXPIRY : expireAtMillis));
      }
      pair.setValue(new RdbPayload().dump(new HashValue(fields)));
      return context.valueOf(pair);
    }
  }

  private static final class Counting extends FilterInputStream {
    private final LongConsumer progress;

    Counting(InputStream in, LongConsumer progress) {
      super(new BufferedInputStream(in, BUFFER_BYTES));
      this.progress = progress;
    }

    @Override
    public int read() throws IOException {
      int next = super.read();
      count(next < 0 ? 0 : 1);
      return next;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = super.read(buffer, offset, length);
      count(read);
      return read;
    }

    private void count(int read) {
      if (read > 0) {
        progress.accept(read);
      }
    }
  }
}
