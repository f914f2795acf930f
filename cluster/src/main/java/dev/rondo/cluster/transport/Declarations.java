package dev.rondo.cluster.transport;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;

/**
 * The declarations of all messages of a sealed interface. They are collected from the constants of
 * its records, so no second list can miss one.
 *
 * @param <D> the class of these constants
 */
public final class Declarations<D> {
  private final IdentityHashMap<Class<?>, D> byRecord = new IdentityHashMap<>();
  private final Class<?>[] records = new Class<?>[256];
  private final Object[] byNumber = new Object[records.length];

  /**
   * @throws IllegalStateException if a record has no number, or that of another
   */
  public Declarations(Class<?> messages, Class<? super D> kind, ToIntFunction<D> numberOf) {
    for (Class<?> record : recordsOf(messages)) {
      for (Field constant : record.getDeclaredFields()) {
        if (constant.getType() == kind) {
          D declaration = valueOf(constant);
          int number = numberOf.applyAsInt(declaration);
          if (records[number] != null) {
            throw new IllegalStateException(record + " has the number of " + records[number]);
          }
          records[number] = record;
          byNumber[number] = declaration;
          byRecord.put(record, declaration);
        }
      }
      if (!byRecord.containsKey(record)) {
        throw new IllegalStateException(record + " has no number");
      }
    }
  }

  @SuppressWarnings("unchecked") // the caller has checked its class
  private D valueOf(Field constant) {
    try {
      constant.setAccessible(true);
      return (D) constant.get(null);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The records that implement a sealed interface. */
  static List<Class<?>> recordsOf(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses())
            .flatMap(each -> recordsOf(each).stream())
            .toList()
        : List.of(type);
  }

  /** The declaration of a message's record. */
  public D of(Object message) {
    return Objects.requireNonNull(byRecord.get(message.getClass()));
  }

  /**
   * The declaration with a number.
   *
   * @throws IllegalArgumentException if there is none
   */
  @SuppressWarnings("unchecked") // only the constructor fills the array
  public D get(int number) {
    if (number >= byNumber.length || byNumber[number] == null) {
      throw new IllegalArgumentException("a message of unknown type " + number);
    }
    return (D) byNumber[number];
  }

  /** The numbers of the messages that implement an interface. */
  BitSet numbersOf(Class<?> type) {
    BitSet numbers = new BitSet();
    for (int number = 0; number < records.length; number++) {
      numbers.set(number, records[number] != null && type.isAssignableFrom(records[number]));
    }
    return numbers;
  }
}
