package dev.rondo.cluster.network.transport;

import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The declaration of a message between nodes. Each message is a record of a sealed interface, with
 * a constant of this type that {@link Declarations} collects.
 *
 * @param <M> the record
 * @param <I> the reader, which may add fields that the messages of one interface share
 * @param number in the protocol; below 128
 * @param writer writes what follows the number
 * @param reader reads what follows the number
 */
public record Kind<M, I extends FieldReader>(
    int number, BiConsumer<M, FieldWriter> writer, Function<I, M> reader) {
  /** Writes the number and the fields of a message. */
  public FieldWriter write(M message, FieldWriter out) {
    writer.accept(message, out.u8(number));
    return out;
  }
}
