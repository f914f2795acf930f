package dev.rondo.server.command.scan;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.entry.MapElements;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A chunk of HSCAN, SSCAN or ZSCAN.
 *
 * <p>As in Redis, a small collection is returned in one chunk, regardless of cursor and COUNT. A
 * larger one is scanned in the order of its elements' hashes, and the cursor is the hash to
 * continue from. So cursors survive restarts and changes: an element that exists throughout the
 * scan is returned, and only once unless the collection becomes small meanwhile.
 */
public final class ElementScan {
  /** Collections up to this size are returned in one chunk. */
  static final int MAX_WHOLE = 512;

  /** COUNT is a hint, and a chunk takes memory for each of its elements. */
  private static final int MAX_COUNT = 1 << 20;

  private static final long END = 0;
  private static final long MAX_HASH = 0xFFFF_FFFFL;

  private final long nextCursor;
  private final int[] places;
  private final boolean withValues;

  private ElementScan(long nextCursor, int[] places, boolean withValues) {
    this.withValues = withValues;
    this.nextCursor = nextCursor;
    this.places = places;
  }

  /**
   * Parses the cursor, which follows the key.
   *
   * @throws CommandException "ERR invalid cursor"
   */
  public static long cursor(Invocation call) {
    return ScanCursor.parse(call.argument(2));
  }

  /** Writes the reply for a missing key; the options are not validated in that case. */
  public static void writeEmpty(ReplyWriter out) {
    out.array(2);
    out.bulk(ScanCursor.text(END));
    out.emptyArray();
  }

  /**
   * Selects a chunk.
   *
   * @param arguments the call's arguments; the options follow the cursor
   * @param shown whether the element at an index is visible
   * @throws CommandException when the options are wrong
   */
  public static ElementScan of(
      MapElements elements, long cursor, byte[][] arguments, IntPredicate shown) {
    return of(elements, cursor, ScanOptions.ofElements(arguments, 3, false), shown);
  }

  /** As {@link #of}, for HSCAN, which also takes NOVALUES. */
  public static ElementScan ofHash(
      MapElements elements, long cursor, byte[][] arguments, IntPredicate shown) {
    return of(elements, cursor, ScanOptions.ofElements(arguments, 3, true), shown);
  }

  private static ElementScan of(
      MapElements elements, long cursor, ScanOptions asked, IntPredicate shown) {
    IntPredicate matching =
        place ->
            shown.test(place)
                && (asked.filter().showsAll() || asked.filter().shows(elements.key(place)));
    if (elements.size() <= MAX_WHOLE) {
      return new ElementScan(END, places(elements.size(), matching), asked.withValues());
    }
    MapElements.Scanned order = elements.scanned();
    int size = elements.size();
    int from = Long.compareUnsigned(cursor, MAX_HASH) > 0 ? size : order.firstFrom(cursor);
    int to = from + (int) Math.min(Math.min(asked.count(), MAX_COUNT), size - from);
    // elements with the same hash stay together, because a cursor cannot separate them
    while (to > from && to < size && hash(elements, order, to) == hash(elements, order, to - 1)) {
      to++;
    }
    long next = to == size ? END : hash(elements, order, to);
    int[] places = IntStream.range(from, to).map(order::place).filter(matching).toArray();
    return new ElementScan(next, places, asked.withValues());
  }

  private static int[] places(int size, IntPredicate matching) {
    return IntStream.range(0, size).filter(matching).toArray();
  }

  private static long hash(MapElements elements, MapElements.Scanned order, int position) {
    return MapElements.hashOf(elements.key(order.place(position)));
  }

  /** False if the client asked for NOVALUES. */
  public boolean withValues() {
    return withValues;
  }

  /** The indexes of the elements to return. Must not be changed. */
  public int[] places() {
    return places;
  }

  /**
   * Writes the cursor and the header of the list of elements.
   *
   * @param repliesEach how many replies the caller writes for each of {@link #places}
   */
  public void writeHeader(ReplyWriter out, int repliesEach) {
    out.array(2);
    out.bulk(ScanCursor.text(nextCursor));
    out.array(Math.multiplyExact(places.length, repliesEach));
  }
}
