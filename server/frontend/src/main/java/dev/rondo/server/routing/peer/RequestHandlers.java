package dev.rondo.server.routing.peer;

import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Handlers.Handler;
import dev.rondo.storage.Completion;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** The table in which features register the forwarded requests that they answer. */
public final class RequestHandlers {

  public static final byte[] NOTHING = {};

  private final Handlers<ForwardRequest, Arrival, Completion<byte[]>> handlers =
      new Handlers<>(ForwardRequest.class);

  public RequestHandlers() {}

  public <T extends ForwardRequest> RequestHandlers on(
      Class<T> type, Handler<T, Arrival, Completion<byte[]>> handler) {
    handlers.on(type, handler);
    return this;
  }

  /** Registers a request that is answered with a number. */
  public <T extends ForwardRequest> RequestHandlers number(
      Class<T> type, ToLongFunction<T> answer) {
    return on(
        type,
        (_, asked, done) -> done.success(ForwardReplyCodec.number(answer.applyAsLong(asked))));
  }

  /** Registers a request that has an empty answer. */
  public <T extends ForwardRequest> RequestHandlers notice(Class<T> type, Consumer<T> listener) {
    return on(
        type,
        (_, notice, done) -> {
          listener.accept(notice);
          done.success(NOTHING);
        });
  }

  public Handlers<ForwardRequest, Arrival, Completion<byte[]>> complete() {
    return handlers.complete();
  }
}
