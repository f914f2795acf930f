package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.List;

/** The contents part of a row's value: see {@code storage/FORMAT.md}, "Elements". */
final class ElementsCodec {
  /** length of the key, number of siblings, and one sibling. */
  private static final int MIN_ELEMENT_BYTES = 6;

  /** actor, counter, time, length of the value. */
  private static final int MIN_SIBLING_BYTES = 4;

  /** Shorter values are copied, because handlers compare them, which would copy them each time. */
  private static final int MIN_BORROWED_BYTES = 64;

  private ElementsCodec() {}

  static long sizeOf(Elements elements, VectorClock clock, long latest) {
    if (elements instanceof ArrayElements map) {
      long size = Varint.sizeOf(map.size());
      for (int i = 0; i < map.size(); i++) {
        int keyBytes = map.key(i).length;
        size += Varint.sizeOf(keyBytes) + keyBytes + sizeOfElement(map.element(i), clock, latest);
      }
      return size;
    }
    return 2 + sizeOfElement(single(elements), clock, latest);
  }

  private static long sizeOfElement(SingleElement element, VectorClock clock, long latest) {
    long size = Varint.sizeOf(element.siblings());
    for (SingleElement each = element; each != null; each = each.earlier()) {
      Dot dot = each.dot(0);
      int actor = clock.indexOf(dot.actor());
      size += actor >= 0 ? Varint.sizeOf(actor) : Varint.sizeOf(clock.size()) + 8;
      size += Varint.sizeOf(dot.counter());
      size += Varint.sizeOf(latest - dot.hybridTime());
      size += Varint.sizeOf(each.length()) + each.length();
    }
    return size;
  }

  static void encode(Elements elements, VectorClock clock, long latest, ByteCursor into) {
    if (elements instanceof ArrayElements map) {
      Varint.write(map.size(), into);
      for (int i = 0; i < map.size(); i++) {
        Varint.write(map.key(i).length, into);
        encodeElement(map.element(i), clock, latest, into.put(map.key(i)));
      }
    } else {
      into.put((byte) 1).put((byte) 0); // one element, with an empty key
      encodeElement(single(elements), clock, latest, into);
    }
  }

  private static void encodeElement(
      SingleElement element, VectorClock clock, long latest, ByteCursor into) {

    Varint.write(element.siblings(), into);
    for (SingleElement each = element; each != null; each = each.earlier()) {
      Dot dot = each.dot(0);
      int actor = clock.indexOf(dot.actor());
      Varint.write(actor >= 0 ? actor : clock.size(), into);
      if (actor < 0) {
        into.putLong(dot.actor());
      }
      Varint.write(dot.counter(), into);
      Varint.write(latest - dot.hybridTime(), into);
      Varint.write(each.length(), into);
      into.put(each.array(), each.offset(), each.length());
    }
  }

  static Elements decode(
      DataType type, VectorClock clock, long latest, ByteCursor from, boolean borrows) {
    if (type != DataType.STRING) {
      return decodeCollection(clock, latest, from, borrows);
    }
    int start = from.position();
    boolean isWhole = Varint.read(from) == 1 && Varint.read(from) == 0;
    return isWhole
        ? decodeElement(clock, latest, from, borrows)
        : decodeCollection(clock, latest, from.position(start), borrows);
  }

  private static Elements decodeCollection(
      VectorClock clock, long latest, ByteCursor from, boolean borrows) {
    int size = Varint.readCount(from, MIN_ELEMENT_BYTES);
    if (size == 0) {
      throw StoreException.corrupt("collection without elements");
    }
    byte[][] keys = new byte[size][];
    SingleElement[] values = new SingleElement[size];
    for (int i = 0; i < size; i++) {
      keys[i] = Varint.readBytes(from);
      values[i] = decodeElement(clock, latest, from, borrows);
    }
    return ArrayElements.decoded(keys, values);
  }

  private static SingleElement decodeElement(
      VectorClock clock, long latest, ByteCursor from, boolean borrows) {
    int siblings = Varint.readCount(from, MIN_SIBLING_BYTES);
    if (siblings == 0) {
      throw StoreException.corrupt("element without a value");
    }
    if (siblings == 1) {
      // made here, so that the compiler does not allocate it
      Dot dot = new Dot(decodeActor(clock, from), decodeCounter(from), latest - Varint.read(from));
      int length = Varint.readCount(from, 1);
      if (borrows && length >= MIN_BORROWED_BYTES) {
        return SingleElement.borrowing(dot, from.array(), from.skip(length), length);
      }
      return SingleElement.of(dot, from.getBytes(length));
    }
    List<Dot> dots = new ArrayList<>(siblings);
    List<byte[]> values = new ArrayList<>(siblings);
    for (int i = 0; i < siblings; i++) {
      dots.add(new Dot(decodeActor(clock, from), decodeCounter(from), latest - Varint.read(from)));
      values.add(Varint.readBytes(from));
    }
    return SingleElement.ofSiblings(dots, values);
  }

  private static long decodeActor(VectorClock clock, ByteCursor from) {
    long index = Varint.read(from);
    if (index < 0 || index > clock.size()) {
      throw StoreException.corrupt("no actor " + Long.toUnsignedString(index) + " in the clock");
    }
    return index < clock.size() ? clock.actor((int) index) : from.getLong();
  }

  private static long decodeCounter(ByteCursor from) {
    long counter = Varint.read(from);
    if (counter <= 0) {
      throw StoreException.corrupt("write without a number");
    }
    return counter;
  }

  private static SingleElement single(Elements elements) {
    if (elements instanceof SingleElement element) {
      return element;
    }
    throw new IllegalStateException("elements are not loaded");
  }
}
