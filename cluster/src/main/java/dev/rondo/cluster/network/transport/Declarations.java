package dev.rondo.cluster.network.transport;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/**
 * The declarations of all messages of a sealed interface. They are collected from the constants of
 * its records, so no second list can miss one.
 *
 * @param <M> the interface
 * @param <I> the reader of its messages
 */
public final class Declarations<M, I extends FieldReader> {
  private final IdentityHashMap<Class<?>, Kind<M, I>> byRecord = new IdentityHashMap<>();
  private final Class<?>[] records = new Class<?>[256];
  private final Object[] byNumber = new Object[records.length];

  /**
   * @throws IllegalStateException if a record has no number, or shares its number with another
   */
  public Declarations(Class<M> messages) {
    for (Class<?> record : recordsOf(messages)) {
      for (Field constant : record.getDeclaredFields()) {
        if (constant.getType() == Kind.class) {
          Kind<M, I> declaration = valueOf(constant);
          int number = declaration.number();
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
  private Kind<M, I> valueOf(Field constant) {
    try {
      constant.setAccessible(true);
      return (Kind<M, I>) constant.get(null);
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
  public Kind<M, I> of(M message) {
    return Objects.requireNonNull(byRecord.get(message.getClass()));
  }

  /**
   * The declaration with a number.
   *
   * @throws IllegalArgumentException if there is none
   */
  @SuppressWarnings("unchecked") // only the constructor fills the array
  public Kind<M, I> get(int number) {
    if (number >= byNumber.length || byNumber[number] == null) {
      throw new IllegalArgumentException("a message of unknown type " + number);
    }
    return (Kind<M, I>) byNumber[number];
  }
}
