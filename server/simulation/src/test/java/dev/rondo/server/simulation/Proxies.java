package dev.rondo.server.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes decorators of wide interfaces. */
final class Proxies {
  private Proxies() {}

  /** An object that differs from the original in the named methods alone. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // it has the original's type
  static <I> I passingOn(
      Class<?> type, I original, Function<Object[], @Nullable Object> instead, String... methods) {
    List<String> replaced = List.of(methods);
    return (I)
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return replaced.contains(method.getName())
                    ? instead.apply(arguments)
                    : method.invoke(original, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
