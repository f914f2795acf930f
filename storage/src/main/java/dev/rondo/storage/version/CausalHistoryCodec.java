package dev.rondo.storage.version;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.CausalHistory.Branch;
import dev.rondo.storage.version.CausalHistory.Gap;
import dev.rondo.storage.version.CausalHistory.Yielding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Converts a {@link CausalHistory} to and from a sequence of varints: see {@code
 * storage/FORMAT.md}, "Causal histories". A write is named relative to the row's counters, which
 * usually takes two bytes.
 */
final class CausalHistoryCodec {
  // The bits of the first number: which fields follow, in this order.
  private static final int FIRM = 1;
  private static final int DELETED = 1 << 1;
  private static final int EMPTIED = 1 << 2;
  private static final int LAPSED = 1 << 3;
  private static final int YIELDING = 1 << 4;
  private static final int GAPS = 1 << 5;
  private static final int BRANCHES = 1 << 6;
  private static final int CONTESTED = 1 << 7;
  private static final int RESETS = 1 << 8;

  private CausalHistoryCodec() {}

  /** Passes the numbers of a history, in their order. */
  static void write(CausalHistory history, VectorClock counters, LongConsumer numbers) {
    Writer out = new Writer(counters, numbers);
    numbers.accept(
        flag(FIRM, history.firm().size())
            | flag(DELETED, history.deleted().size())
            | flag(EMPTIED, history.emptied().size())
            | flag(LAPSED, history.lapsed().size())
            | flag(YIELDING, history.yielding().size())
            | flag(GAPS, history.gaps().size())
            | flag(BRANCHES, history.branches().size())
            | (history.isContested() ? CONTESTED : 0)
            | flag(RESETS, history.resets().size()));
    for (VectorClock clock :
        List.of(history.firm(), history.deleted(), history.emptied(), history.lapsed())) {
      if (clock.size() > 0) {
        out.clock(clock);
      }
    }
    out.list(history.yielding(), write -> out.clock(write.firm()));
    out.list(
        history.gaps(), gap -> numbers.accept(gap.seen() == 0 ? 0 : gap.counter() - gap.seen()));
    out.list(
        history.branches(),
        branch -> {
          out.clock(branch.firm());
          out.clock(branch.additions());
          numbers.accept(branch.expireAtMillis());
          numbers.accept(branch.expiryHybridTime());
        });
    out.list(history.resets(), reset -> reset.seen().write(numbers));
  }

  private static int flag(int bit, int size) {
    return size > 0 ? bit : 0;
  }

  static CausalHistory read(VectorClock counters, ByteCursor from) {
    long flags = Varint.read(from);
    if (flags < 0 || flags >= RESETS << 1) {
      throw StoreException.corrupt("a key's history has unknown fields");
    }
    Reader in = new Reader(counters, from, flags);
    VectorClock firm = in.clockIf(FIRM);
    VectorClock deleted = in.clockIf(DELETED);
    VectorClock emptied = in.clockIf(EMPTIED);
    VectorClock lapsed = in.clockIf(LAPSED);
    List<Yielding> yielding =
        in.listIf(YIELDING, dot -> new Yielding(dot.actor(), dot.counter(), in.clock()));
    List<Gap> gaps = in.listIf(GAPS, dot -> gapOf(dot, Varint.read(from)));
    List<Branch> branches =
        in.listIf(
            BRANCHES,
            dot ->
                new Branch(
                    dot.actor(),
                    dot.counter(),
                    in.clock(),
                    in.clock(),
                    Varint.read(from),
                    Varint.read(from)));
    List<Reset> resets =
        in.listIf(
            RESETS,
            dot -> new Reset(dot.actor(), dot.counter(), Subtotal.read(() -> Varint.read(from))));
    return new CausalHistory(
        firm, deleted, emptied, lapsed, yielding, branches, gaps, resets, (flags & CONTESTED) != 0);
  }

  private static Gap gapOf(Dot term, long length) {
    return new Gap(term.actor(), term.counter(), length == 0 ? 0 : term.counter() - length);
  }

  private record Writer(VectorClock counters, LongConsumer numbers) {
    void dot(long actor, long counter) {
      int place = counters.indexOf(actor);
      if (place >= 0 && counter <= counters.counter(place)) {
        numbers.accept(place + 1);
        numbers.accept(counters.counter(place) - counter);
      } else {
        numbers.accept(0);
        numbers.accept(actor);
        numbers.accept(counter);
      }
    }

    void clock(VectorClock clock) {
      numbers.accept(clock.size());
      for (int i = 0; i < clock.size(); i++) {
        dot(clock.actor(i), clock.counter(i));
      }
    }

    <T extends CausalHistory.Named> void list(List<T> notes, Consumer<T> rest) {
      if (!notes.isEmpty()) {
        numbers.accept(notes.size());
        for (T note : notes) {
          dot(note.actor(), note.counter());
          rest.accept(note);
        }
      }
    }
  }

  private record Reader(VectorClock counters, ByteCursor from, long flags) {
    private static final int MIN_DOT_BYTES = 2;

    Dot dot() {
      long place = Varint.read(from) - 1;
      if (place < -1 || place >= counters.size()) {
        throw StoreException.corrupt("a key's history names an unknown actor");
      }
      long actor = place < 0 ? Varint.read(from) : counters.actor((int) place);
      long counter =
          place < 0 ? Varint.read(from) : counters.counter((int) place) - Varint.read(from);
      if (counter <= 0) {
        throw StoreException.corrupt("write without a number");
      }
      return new Dot(actor, counter, 0);
    }

    VectorClock clock() {
      long[] actors = new long[Varint.readCount(from, MIN_DOT_BYTES)];
      long[] numbers = new long[actors.length];
      for (int i = 0; i < actors.length; i++) {
        Dot dot = dot();
        actors[i] = dot.actor();
        numbers[i] = dot.counter();
      }
      return VectorClock.of(actors, numbers);
    }

    VectorClock clockIf(int flag) {
      return (flags & flag) == 0 ? VectorClock.EMPTY : clock();
    }

    <T> List<T> listIf(int flag, Function<Dot, T> rest) {
      if ((flags & flag) == 0) {
        return List.of();
      }
      List<T> notes = new ArrayList<>();
      for (int i = Varint.readCount(from, MIN_DOT_BYTES); i > 0; i--) {
        notes.add(rest.apply(dot()));
      }
      return List.copyOf(notes);
    }
  }
}
