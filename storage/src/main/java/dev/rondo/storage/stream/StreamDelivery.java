package dev.rondo.storage.stream;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.nio.BufferUnderflowException;

/**
 * The consumer that received a pending entry: the value of an element {@link StreamKeys#pending}.
 *
 * <pre>
 * deliveredMillis(8) deliveries(varint) consumer
 * </pre>
 *
 * @param deliveredMillis when it was last delivered, in milliseconds since 1970
 * @param deliveries how often it was delivered
 * @param consumer the name of the consumer; not to be changed
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StreamDelivery(long deliveredMillis, long deliveries, byte[] consumer) {
  /**
   * Reads it.
   *
   * @throws StoreException if the bytes cannot be decoded
   */
  public static StreamDelivery decode(byte[] stored) {
    ByteCursor from = ByteCursor.wrap(stored);
    try {
      long deliveredMillis = from.getLong();
      long deliveries = Varint.read(from);
      byte[] consumer = from.getBytes(from.remaining());
      return new StreamDelivery(deliveredMillis, deliveries, consumer);
    } catch (BufferUnderflowException _) {
      throw StoreException.corrupt("not a pending entry of a stream");
    }
  }

  public byte[] encode() {
    ByteCursor into = ByteCursor.allocate(Long.BYTES + Varint.sizeOf(deliveries) + consumer.length);
    into.putLong(deliveredMillis);
    Varint.write(deliveries, into);
    return into.put(consumer).array();
  }
}
