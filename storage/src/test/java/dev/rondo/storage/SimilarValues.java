package dev.rondo.storage;

import java.util.Base64;
import java.util.SplittableRandom;

/** Values that resemble each other as sessions do, and that only a dictionary compresses well. */
public final class SimilarValues {
  private SimilarValues() {}

  /** About 1,000 characters, of which 900 are the same for all values of an application. */
  public static String of(int application, long number) {
    return text(-2L * application - 1, 375) + ownPart(number) + text(-2L * application - 2, 300);
  }

  public static String ownPart(long number) {
    return text(number, 75);
  }

  private static String text(long seed, int length) {
    return Base64.getEncoder().encodeToString(noise(seed, length));
  }

  public static byte[] noise(long seed, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }
}
