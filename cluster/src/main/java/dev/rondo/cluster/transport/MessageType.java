package dev.rondo.cluster.transport;

import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The declaration of a {@link Message}.
 *
 * @param number in the protocol; below 128
 * @param writer makes the message's frame, with one of the methods below
 * @param reader reads what follows the number
 */
record MessageType<M extends Message>(
    int number, BiFunction<M, MessageType<M>, Frame> writer, Function<Fields, M> reader) {
  static final byte[] NO_TAIL = {};

  Frame frame(byte[] tail, long... numbers) {
    return frame(List.of(tail), numbers);
  }

  Frame frame(List<byte[]> tail, long... numbers) {
    return new Frame(number, numbers, null, tail);
  }

  Frame frame(Key key, byte[] tail, long... numbers) {
    return new Frame(number, numbers, key, List.of(tail));
  }

  @SuppressWarnings("EnumOrdinal") // a test holds the order fixed
  static int numberOf(Enum<?> constant) {
    return constant.ordinal();
  }

  static int numberOf(boolean flag) {
    return flag ? 1 : 0;
  }
}
