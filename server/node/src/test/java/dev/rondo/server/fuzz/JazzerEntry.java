package dev.rondo.server.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What Jazzer calls in the long runs of {@code scripts/dev/fuzz}. */
public final class JazzerEntry {
  private static FuzzTarget target;

  private JazzerEntry() {}

  /**
   * Opens a target, and adds its seeds to the corpus.
   *
   * @param arguments the kind, and the directory of the corpus
   */
  public static void fuzzerInitialize(String[] arguments) throws IOException {
    target = FuzzTarget.open(arguments[0], Files.createTempDirectory("rondo-fuzz"));
    for (byte[] seed : target.seeds()) {
      Files.write(Path.of(arguments[1], "seed-%08x".formatted(Arrays.hashCode(seed))), seed);
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    if (input.length > 0) {
      target.run(input);
    }
  }

  public static void fuzzerTearDown() {
    target.close();
  }
}
