package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowFlags.CONFLICTING;
import static dev.rondo.storage.entry.RowFlags.has;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.version.VectorClock;
import java.util.EnumMap;
import java.util.Map;

/** Encodes and decodes a row's elements, which have several types after a conflict. */
final class ContentsCodec {

  private ContentsCodec() {}

  static long sizeOf(Entry entry) {
    long latest = entry.elements().latestHybridTime();
    if (entry.elements() instanceof ConflictingElements several) {
      long size = 1;
      for (DataType type : DataType.values()) {
        if (!several.of(type).isEmpty()) {
          size += 1 + ElementsCodec.sizeOf(several.of(type), entry.version().counters(), latest);
        }
      }
      return size;
    }
    return entry.isTombstone()
        ? 0
        : ElementsCodec.sizeOf(entry.elements(), entry.version().counters(), latest);
  }

  static void encode(Entry entry, long latest, ByteCursor into) {
    if (entry.elements() instanceof ConflictingElements several) {
      into.put((byte) several.types());
      for (DataType type : DataType.values()) {
        if (!several.of(type).isEmpty()) {
          into.put((byte) type.code());
          ElementsCodec.encode(several.of(type), entry.version().counters(), latest, into);
        }
      }
    } else if (!entry.isTombstone()) {
      ElementsCodec.encode(entry.elements(), entry.version().counters(), latest, into);
    }
  }

  static Elements decode(
      DataType type, int flags, VectorClock clock, long latest, ByteCursor from, boolean borrows) {
    if (!has(flags, CONFLICTING)) {
      return ElementsCodec.decode(type, clock, latest, from, borrows);
    }
    Map<DataType, Elements> byType = new EnumMap<>(DataType.class);
    int types = from.get();
    for (int i = 0; i < types; i++) {
      DataType each = DataType.ofCode(from.get());
      byType.put(each, ElementsCodec.decode(each, clock, latest, from, false));
    }
    if (byType.size() != types || types < 2) {
      throw StoreException.corrupt("row with " + types + " conflicting types");
    }
    return ConflictingElements.ofAll(byType);
  }
}
