package dev.rondo.cluster.network.transport;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/**
 * One handler for each message of a sealed interface. It is filled by one thread, and used by any
 * after {@link #complete}.
 *
 * @param <M> the interface
 * @param <C> what the receiver knows of a message, such as its sender
 * @param <R> takes the reply
 */
public final class Handlers<M, C, R> {
  /** Handles one kind of message. */
  public interface Handler<T, C, R> {
    void handle(C context, T message, R replyTo);
  }

  private final Class<M> messages;
  private final IdentityHashMap<Class<?>, Handler<M, C, R>> byRecord = new IdentityHashMap<>();

  public Handlers(Class<M> messages) {
    this.messages = messages;
  }

  /**
   * Sets the handler of a record. For an interface, sets it for all its records that have none yet.
   */
  public <T extends M> Handlers<M, C, R> on(Class<T> type, Handler<T, C, R> handler) {
    if (byRecord.containsKey(type)) {
      throw new IllegalStateException("two handlers for " + type);
    }
    for (Class<?> record : Declarations.recordsOf(type)) {
      byRecord.putIfAbsent(
          record,
          (context, message, replyTo) -> handler.handle(context, type.cast(message), replyTo));
    }
    return this;
  }

  /**
   * Ends the registration of handlers.
   *
   * @throws IllegalStateException if a message has no handler
   */
  public Handlers<M, C, R> complete() {
    List<Class<?>> missing =
        Declarations.recordsOf(messages).stream()
            .filter(each -> !byRecord.containsKey(each))
            .toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException("no handler for " + missing);
    }
    return this;
  }

  /** Whether a message has a handler. */
  public boolean has(M message) {
    return byRecord.containsKey(message.getClass());
  }

  /** Passes a message to its handler. */
  public void handle(C context, M message, R replyTo) {
    Objects.requireNonNull(byRecord.get(message.getClass())).handle(context, message, replyTo);
  }
}
