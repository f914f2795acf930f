package dev.rondo.server.command.streams;

import dev.rondo.server.command.streams.StreamView.Span;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of a stream: its consumers, and its pending entries, by id and by consumer.
 *
 * <p>Two nodes may have delivered one entry to two consumers at the same time. Then both have it,
 * and it belongs to the consumer of the later write.
 */
final class GroupView {
  private final MapElements elements;
  private final byte[] name;
  private final StreamGroup state;
  private final Span pending;
  private final Span consumers;

  /**
   * @param elements the stream's elements
   * @param state the state stored in the group's own element
   */
  GroupView(MapElements elements, byte[] name, StreamGroup state) {
    this.elements = elements;
    this.name = name;
    this.state = state;
    this.pending = Span.of(elements, StreamKeys.pending(name));
    this.consumers = Span.of(elements, StreamKeys.consumers(name));
  }

  /** A pending entry. */
  record Pending(StreamId id, StreamDelivery delivery) {}

  /**
   * A consumer.
   *
   * @param name not to be changed
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Consumer(byte[] name, StreamConsumer state) {}

  /** Must not be changed. */
  byte[] name() {
    return name;
  }

  StreamGroup state() {
    return state;
  }

  /** How many entries are pending. */
  int pendingCount() {
    return pending.size();
  }

  /** The i-th pending entry in ascending order. */
  Pending pending(int i) {
    int place = pending.from() + i;
    return new Pending(
        StreamKeys.id(elements.key(place)), StreamDelivery.decode(elements.value(place)));
  }

  /** The pending entries that were delivered at or before a time, the earliest first. */
  List<Pending> deliveredBy(long millis) {
    int[] places = elements.mayBeDeliveredBy(pending.from(), pending.to(), millis);
    WorkMemory.current().addElements(places.length, 0);
    return Arrays.stream(places)
        .mapToObj(place -> pending(place - pending.from()))
        .filter(entry -> entry.delivery().deliveredMillis() <= millis)
        .sorted(Comparator.comparingLong(entry -> entry.delivery().deliveredMillis()))
        .toList();
  }

  /** How many pending entries are lower than an id. */
  int pendingBelow(StreamId id) {
    return StreamView.place(elements, StreamKeys.pending(name, id)) - pending.from();
  }

  /** The delivery state of an entry; null if it is not pending. */
  @Nullable StreamDelivery delivery(StreamId id) {
    byte[] stored = elements.get(StreamKeys.pending(name, id));
    return stored == null ? null : StreamDelivery.decode(stored);
  }

  /** The consumers that own this pending entry: one, unless writes were concurrent. */
  List<byte[]> owners(StreamId id) {
    int place = elements.indexOf(StreamKeys.pending(name, id));
    List<byte[]> owners = new ArrayList<>(1);
    if (place >= 0) {
      SingleElement element = elements.element(place);
      for (int i = 0; i < element.siblings(); i++) {
        owners.add(StreamDelivery.decode(element.value(i)).consumer());
      }
    }
    return owners;
  }

  int consumerCount() {
    return consumers.size();
  }

  /** All consumers in the order of their names. */
  List<Consumer> consumers() {
    WorkMemory.current().addElements(consumers.size(), 0);
    List<Consumer> all = new ArrayList<>(consumers.size());
    for (int place = consumers.from(); place < consumers.to(); place++) {
      all.add(
          new Consumer(StreamKeys.consumerName(elements.key(place), name), stateOfConsumer(place)));
    }
    return all;
  }

  /** A consumer; null when there is none of this name. */
  @Nullable StreamConsumer consumer(byte[] consumer) {
    int place = elements.indexOf(StreamKeys.consumer(name, consumer));
    return place < 0 ? null : stateOfConsumer(place);
  }

  private StreamConsumer stateOfConsumer(int place) {
    return StreamView.merged(
        elements.element(place), StreamConsumer::decode, StreamConsumer::merge);
  }

  /** The number of pending entries that a consumer owns. */
  int ownedCount(byte[] consumer) {
    if (!elements.hasSiblings()) {
      return ownedSpan(consumer).size();
    }
    return pending(consumer, StreamId.MIN, StreamId.MAX, Long.MAX_VALUE, _ -> true).size();
  }

  /**
   * Pending entries in ascending order.
   *
   * @param owner only entries of this consumer; null for all
   * @param from the lowest id
   * @param to the highest id
   * @param count the most entries to return
   * @param wanted entries that fail this test are left out and do not count
   */
  List<Pending> pending(
      byte @Nullable [] owner,
      StreamId from,
      StreamId to,
      long count,
      Predicate<StreamDelivery> wanted) {
    byte[] start =
        owner == null ? StreamKeys.pending(name, from) : StreamKeys.owned(name, owner, from);
    int end = owner == null ? pending.to() : ownedSpan(owner).to();
    List<Pending> found = new ArrayList<>();
    for (int place = StreamView.place(elements, start);
        place < end && found.size() < count;
        place++) {
      StreamId id = StreamKeys.id(elements.key(place));
      if (id.isAfter(to)) {
        break;
      }
      StreamDelivery delivery = delivery(id);
      if (delivery != null
          && (owner == null || Arrays.equals(delivery.consumer(), owner))
          && wanted.test(delivery)) {
        WorkMemory.current().addElements(1, delivery.consumer().length);
        found.add(new Pending(id, delivery));
      }
    }
    return found;
  }

  /** The ids of all entries stored under a consumer, including those that another one owns. */
  List<StreamId> storedUnder(byte[] consumer) {
    Span span = ownedSpan(consumer);
    WorkMemory.current().addElements(span.size(), 0);
    List<StreamId> ids = new ArrayList<>(span.size());
    for (int place = span.from(); place < span.to(); place++) {
      ids.add(StreamKeys.id(elements.key(place)));
    }
    return ids;
  }

  private Span ownedSpan(byte[] consumer) {
    return Span.of(elements, StreamKeys.owned(name, consumer));
  }
}
