package dev.rondo.server.fuzz;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * A decoder of bytes.
 *
 * @param name marks its lines in the file {@code seeds}
 * @param refusal the simple names of the exceptions that it may throw, as a pattern
 */
record Decoder(String name, String refusal, Consumer<byte[]> code) {
  /** A static method that takes the bytes. Most are private to their package. */
  static Decoder of(String method, String refusal) {
    return of(method, refusal, bytes -> new Object[] {bytes});
  }

  /** A static method whose arguments are made of the bytes. */
  static Decoder of(String method, String refusal, Function<byte[], Object[]> arguments) {
    int dot = method.lastIndexOf('.');
    Class<?> owner =
        ReflectionSupport.tryToLoadClass("dev.rondo." + method.substring(0, dot))
            .getOrThrow(IllegalArgumentException::new);
    Class<?>[] types =
        Arrays.stream(arguments.apply(new byte[1]))
            .map(each -> each instanceof Integer ? int.class : each.getClass())
            .toArray(Class<?>[]::new);
    Method found =
        ReflectionSupport.findMethod(owner, method.substring(dot + 1), types).orElseThrow();
    found.setAccessible(true);
    return new Decoder(
        owner.getSimpleName() + "." + found.getName(),
        refusal,
        bytes -> invoke(found, arguments.apply(bytes)));
  }

  private static void invoke(Method method, Object[] arguments) {
    try {
      method.invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether the bytes are valid. */
  boolean accepts(byte[] bytes) {
    try {
      code.accept(bytes);
      return true;
    } catch (RuntimeException e) {
      if (e.getClass().getSimpleName().matches(refusal)) {
        return false;
      }
      throw e;
    }
  }

  /** Gives an input to the decoder that its first byte chooses. */
  static void run(List<Decoder> decoders, byte[] input) {
    var _ = decoders.get(Inputs.choice(input, decoders.size())).accepts(Inputs.rest(input));
  }

  /** The inputs for these decoders in the file {@code seeds}. */
  static List<byte[]> seeds(List<Decoder> decoders) throws IOException {
    List<String> names = decoders.stream().map(Decoder::name).toList();
    List<byte[]> seeds = new ArrayList<>();
    for (String line : Inputs.lines("fuzz/seeds")) {
      String[] words = line.split(" ", 2);
      if (names.contains(words[0])) {
        seeds.add(Inputs.of(names.indexOf(words[0]), HexFormat.of().parseHex(words[1])));
      }
    }
    return seeds;
  }
}
