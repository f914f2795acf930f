package dev.rondo.storage.bodies;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.log.LogFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends bodies, and reads them. A <i>position</i> counts the bytes since the first one, and is
 * the id of the body that begins there. A body can be read as soon as it is appended. It is in a
 * file after the next {@link #write}, and on the disk after the {@link #force} that follows.
 *
 * <p>Thread-safe; failures are {@link StoreException}s.
 */
public final class BodyLog implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BodyLog.class);

  /** The multiple of the usual length at which a file ends that is not forced in time. */
  private static final int MAX_FILE_FACTOR = 4;

  private static final int SCRATCH_BYTES = 32 << 10;

  /** Many times the longest record. */
  public static final int PART_BYTES = 256 << 10;

  /** Records are encoded outside the lock of the tail. */
  private static final ThreadLocal<byte[]> SCRATCH =
      ThreadLocal.withInitial(() -> new byte[SCRATCH_BYTES]);

  /** A file that does not change any more. */
  public record Segment(long start, long bytes) {
    public boolean contains(long position) {
      return position >= start && position < start + bytes;
    }
  }

  /** A file of this process that is not known to be on the disk whole. */
  private static final class OpenFile {
    final long start;
    final LogFile file;
    long bytes;
    long forcedBytes;

    OpenFile(long start, LogFile file) {
      this.start = start;
      this.file = file;
    }
  }

  private final BodyFiles files;
  private final DiskReserve reserve;
  private final long fileBytes;
  private final Tail tail;
  private final Dictionaries dictionaries;
  private final BodyUsage usage = new BodyUsage();
  private final RecentBodies recent = new RecentBodies();

  /** The length of each file, by its start. */
  private final ConcurrentNavigableMap<Long, Long> lengths;

  /** Held while a file is appended to; guards the two fields below. */
  private final Object writing = new Object();

  @GuardedBy("writing")
  private @Nullable OpenFile current;

  @GuardedBy("writing")
  private final List<OpenFile> ended = new ArrayList<>();

  /** Held while files are forced; guards the two fields below. */
  private final Object forcing = new Object();

  @GuardedBy("forcing")
  private @Nullable IOException forceFailure;

  /** The files of earlier processes that were forced. */
  @GuardedBy("forcing")
  private final Set<Long> confirmed = new HashSet<>();

  private final BodyGarbage garbage;
  private final AtomicLong diskBytes = new AtomicLong();

  /** Held while files are deleted or copied. */
  private final Object deleting = new Object();

  /**
   * Continues a log; it changes no file that exists.
   *
   * @param reserve room that is given back when the disk is full
   * @param fileBytes about how long a file gets
   */
  public BodyLog(BodyFiles files, DiskReserve reserve, long fileBytes) {
    this.files = files;
    this.reserve = reserve;
    this.fileBytes = fileBytes;
    try {
      this.lengths = new ConcurrentSkipListMap<>(files.list());
    } catch (IOException e) {
      throw StoreException.io("cannot list the files of the body log: " + e.getMessage(), e);
    }
    Map.Entry<Long, Long> last = lengths.lastEntry();
    this.tail = new Tail(last == null ? Body.NO_ID + 1 : last.getKey() + last.getValue());
    this.dictionaries = new Dictionaries(files.dictionaries());
    this.garbage = new BodyGarbage(lengths);
    lengths.values().forEach(diskBytes::addAndGet);
  }

  public Dictionaries dictionaries() {
    return dictionaries;
  }

  public BodyUsage usage() {
    return usage;
  }

  public BodyGarbage garbage() {
    return garbage;
  }

  public RecentBodies recent() {
    return recent;
  }

  /** Appends the contents of an entry, which are {@linkplain Body#isSmall small}. */
  public Body append(Key physical, Entry entry) {
    int length = BodyRecord.sizeOf(physical, entry);
    byte[] record = length <= SCRATCH_BYTES ? SCRATCH.get() : new byte[length];
    BodyRecord.encode(physical, entry, record);
    return counted(Body.logged(tail.add(record, length), length));
  }

  /** Appends a record that is encoded already. */
  public Body append(BodyRecord record) {
    return counted(record.at(tail.add(record.bytes(), record.bytes().length)));
  }

  private Body counted(Body body) {
    usage.add(body);
    return body;
  }

  /** Where the next body goes. */
  public long end() {
    return tail.end();
  }

  /**
   * The stored bytes of a key's body; null if the log does not have them any more.
   *
   * @throws StoreException CORRUPT when they are damaged
   */
  public byte @Nullable [] read(Key physical, Body body) {
    BodyRecord record = read(body.id(), body.recordBytes());
    if (record != null && !record.key().equals(physical)) {
      throw StoreException.corrupt("a head names the body of another key");
    }
    return record == null ? null : record.body();
  }

  /** Reads the body at a position, whichever key it belongs to. */
  public @Nullable BodyRecord read(long position, int length) {
    byte[] bytes = position >= tail.start() ? tail.copy(position, length) : null;
    Long start = bytes == null ? lengths.floorKey(position) : null;
    bytes = start == null ? bytes : readFile(start, position - start, length);
    return bytes == null ? null : BodyRecord.decode(bytes);
  }

  /**
   * Passes the records of the files to a reader, each with its position. After a damaged record,
   * the rest of its file is skipped.
   *
   * @param from 0, or the result of an earlier call
   * @param maxBytes about how much is read, with compressed bodies at their plain size
   * @return where to continue; 0 at the end
   */
  public long readInOrder(long from, int maxBytes, ObjLongConsumer<BodyRecord> reader) {
    long left = maxBytes;
    for (Map.Entry<Long, Long> file :
        lengths.tailMap(Objects.requireNonNullElse(lengths.floorKey(from), 0L)).entrySet()) {
      long start = file.getKey();
      long offset = Math.max(0, from - start);
      long rest = file.getValue() - offset;
      if (left <= 0) {
        return start;
      }
      if (rest > 0) {
        // with room for a whole record
        int length = (int) Math.min(rest, (long) (left / usage.ratio()) + SCRATCH_BYTES);
        Passed passed = readRecords(start, offset, length, left + SCRATCH_BYTES, reader);
        if (passed.bytes() > 0 && (length < rest || passed.isAtLimit())) {
          return start + offset + passed.bytes();
        }
        left -= Math.max(length, passed.plainBytes());
      }
    }
    return 0;
  }

  /**
   * Passes the next records of one file to a reader, each with its position.
   *
   * @param offset where a record begins
   * @param buffer of {@link #PART_BYTES}, or as long as the file; the reader gets copies
   * @param isSkipped is asked once for each record, in order
   * @return their length; 0 if that record is damaged or torn, or the file was deleted
   */
  public int readPart(
      Segment file,
      long offset,
      byte[] buffer,
      BiPredicate<Key, Body> isSkipped,
      ObjLongConsumer<BodyRecord> reader) {
    int length = (int) Math.min(buffer.length, file.bytes() - offset);
    ByteCursor part = ByteCursor.wrap(buffer, 0, length);
    if (!readFile(file.start(), offset, buffer, length)) {
      return 0;
    }
    int used = 0;
    for (Key key = BodyRecord.skip(part); key != null; key = BodyRecord.skip(part)) {
      long position = file.start() + offset + used;
      if (!isSkipped.test(key, Body.logged(position, part.position() - used))) {
        reader.accept(BodyRecord.copy(key, part, used), position);
      }
      used = part.position();
    }
    return used;
  }

  /** The length of the records that a reader got, and whether it could have got more. */
  private record Passed(int bytes, long plainBytes, boolean isAtLimit) {}

  /** Passes on the whole records at the beginning of a part of a file. */
  private Passed readRecords(
      long start, long offset, int length, long maxPlainBytes, ObjLongConsumer<BodyRecord> reader) {
    ByteCursor part =
        ByteCursor.wrap(Objects.requireNonNullElse(readFile(start, offset, length), new byte[0]));
    int used = 0;
    long plainBytes = 0;
    for (Key key = BodyRecord.skip(part); key != null; key = BodyRecord.skip(part)) {
      if (plainBytes >= maxPlainBytes) {
        return new Passed(used, plainBytes, true);
      }
      BodyRecord each = BodyRecord.copy(key, part, used);
      Body body = each.at(start + offset + used);
      reader.accept(each, body.id());
      used = part.position();
      plainBytes += body.recordBytes() + body.savedBytes();
    }
    return new Passed(used, plainBytes, false);
  }

  private byte @Nullable [] readFile(long start, long offset, int length) {
    byte[] bytes = new byte[length];
    return readFile(start, offset, bytes, length) ? bytes : null;
  }

  private boolean readFile(long start, long offset, byte[] into, int length) {
    try {
      return files.read(start, offset, into, length);
    } catch (IOException e) {
      throw StoreException.io("the body log cannot be read: " + e.getMessage(), e);
    }
  }

  /** The file that has a position, or else the next one, with its present length; null for none. */
  public @Nullable Segment fileFrom(long position) {
    Map.Entry<Long, Long> file = lengths.floorEntry(position);
    if (file == null || position >= file.getKey() + file.getValue()) {
      file = lengths.higherEntry(position);
    }
    return file == null ? null : new Segment(file.getKey(), file.getValue());
  }

  /** The length of the files from a position on. */
  public long bytesFrom(long position) {
    return lengths.entrySet().stream()
        .mapToLong(file -> Math.max(0, file.getValue() - Math.max(0, position - file.getKey())))
        .sum();
  }

  /**
   * Whether a file reaches over a body that was written, and its dictionary exists; the body is not
   * read.
   */
  public boolean has(Body body) {
    Map.Entry<Long, Long> file = lengths.floorEntry(body.id());
    return file != null
        && body.id() + body.recordBytes() <= file.getKey() + file.getValue()
        && (!body.isCompressed() || dictionaries.has(body.dictionary()));
  }

  /** Whether a body has survived the end of an earlier process; if so, it is on the disk now. */
  public boolean confirm(Key physical, Body body) {
    try {
      if (read(physical, body) == null) {
        return false;
      }
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.CORRUPT) {
        throw e;
      }
      return false;
    }
    long start = Objects.requireNonNull(lengths.floorKey(body.id()));
    synchronized (forcing) {
      try {
        if (confirmed.add(start)) {
          files.force(start);
          files.forceNames();
        }
      } catch (IOException e) {
        throw notForced(e);
      }
    }
    return true;
  }

  /** Gives all appended bodies to the operating system. After a failure they stay in memory. */
  @SuppressWarnings("GuardedBy") // the reserve runs the write inside the lock
  public void write() {
    long wanted = tail.end();
    if (tail.start() == wanted) {
      return;
    }
    synchronized (writing) {
      try {
        while (tail.start() < wanted) {
          Tail.Chunk chunk = tail.sealFirst();
          reserve.write(() -> write(chunk));
          tail.removeFirst();
        }
      } catch (IOException e) {
        throw StoreException.io("the body log cannot be written: " + e.getMessage(), e);
      }
    }
  }

  @GuardedBy("writing")
  private void write(Tail.Chunk chunk) throws IOException {
    endFileFrom(MAX_FILE_FACTOR * fileBytes);
    if (current == null) {
      current = new OpenFile(chunk.position, files.create(chunk.position));
      lengths.put(chunk.position, 0L);
    }
    OpenFile open = current;
    try {
      open.file.append(chunk.bytes, 0, chunk.length);
    } catch (IOException e) {
      cutTorn(open);
      throw e;
    }
    open.bytes += chunk.length;
    diskBytes.addAndGet(chunk.length);
    lengths.put(open.start, open.bytes);
  }

  @GuardedBy("writing")
  private void cutTorn(OpenFile open) {
    try {
      open.file.truncate(open.bytes);
    } catch (IOException e) {
      LOG.debug("a part of a record stays at the end of a file, to which nothing refers", e);
      endFile();
    }
  }

  /** Drops the bodies that are not written. No head may refer to them, and none is appended. */
  public void discard() {
    synchronized (writing) {
      if (tail.start() < tail.end()) {
        endFile(); // their positions are not used again
      }
      while (tail.start() < tail.end()) {
        tail.removeFirst();
      }
    }
  }

  /** The next bodies go to a new file. */
  @GuardedBy("writing")
  private void endFile() {
    endFileFrom(0);
  }

  @GuardedBy("writing")
  private void endFileFrom(long minBytes) {
    if (current != null && current.bytes >= minBytes) {
      ended.add(current);
      current = null;
    }
  }

  /**
   * Waits until everything written before this call is on the disk. After a failure all later calls
   * fail, too, as those of the commit log do.
   */
  public void force() {
    synchronized (forcing) {
      if (forceFailure != null) {
        throw notForced(forceFailure);
      }
      List<OpenFile> complete;
      OpenFile last;
      synchronized (writing) {
        endFileFrom(fileBytes); // the system delays appends to a file that is being forced
        complete = List.copyOf(ended);
        ended.clear();
        last = current;
      }
      try {
        for (OpenFile open : complete) {
          force(open);
        }
        if (last != null) {
          force(last);
        }
      } catch (IOException e) {
        forceFailure = e;
        throw notForced(e);
      } finally {
        complete.forEach(BodyLog::close);
      }
    }
  }

  private void force(OpenFile open) throws IOException {
    long bytes = lengths.getOrDefault(open.start, 0L);
    if (bytes > open.forcedBytes) {
      open.file.force();
      if (open.forcedBytes == 0) {
        files.forceNames();
      }
      open.forcedBytes = bytes;
    }
  }

  private static StoreException notForced(IOException cause) {
    return StoreException.io("the body log cannot be forced to disk: " + cause.getMessage(), cause);
  }

  /** A row has lost a body, which may be one in the table. */
  public void release(@Nullable Body body) {
    if (body != null && body.isLogged()) {
      usage.remove(body);
    }
  }

  /** Whether a file was not deleted yet. */
  public boolean has(Segment file) {
    return lengths.containsKey(file.start());
  }

  /** The length of all files. */
  public long diskBytes() {
    return diskBytes.get();
  }

  /** Ends the current file, and returns all files with bodies, the oldest first. */
  public List<Segment> segments() {
    synchronized (writing) {
      endFile();
      return lengths.entrySet().stream()
          .filter(file -> file.getKey() < tail.start()) // the next one may replace an empty file
          .map(file -> new Segment(file.getKey(), file.getValue()))
          .toList();
    }
  }

  /** Deletes a file to which no head refers, even after a crash. */
  public void delete(Segment segment) {
    synchronized (deleting) {
      try {
        files.delete(segment.start());
        diskBytes.addAndGet(-Objects.requireNonNullElse(lengths.remove(segment.start()), 0L));
        garbage.forget(segment.start());
      } catch (IOException e) {
        throw StoreException.io("cannot delete a file of the body log: " + e.getMessage(), e);
      }
    }
  }

  /** Adds all written bodies and their dictionaries to another data directory. */
  public void checkpoint(Path dataDirectory) {
    synchronized (deleting) {
      try {
        for (Segment segment : segments()) {
          files.copy(segment.start(), dataDirectory);
        }
        dictionaries.checkpoint(dataDirectory);
      } catch (IOException e) {
        throw StoreException.io("cannot copy the body log: " + e.getMessage(), e);
      }
    }
  }

  /** Closes the files; what was not forced stays with the system. */
  @Override
  public void close() {
    synchronized (writing) {
      endFile();
      ended.forEach(BodyLog::close);
      ended.clear();
    }
    files.close();
    dictionaries.close();
  }

  private static void close(OpenFile open) {
    try {
      open.file.close();
    } catch (IOException e) {
      LOG.warn("a file of the body log cannot be closed", e);
    }
  }
}
