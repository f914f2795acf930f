package dev.rondo.storage.compression;

import com.github.luben.zstd.Zstd;
import dev.rondo.storage.bytes.ByteCursor;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes dictionaries of sample bodies. That takes up to a few hundred milliseconds. */
public final class DictionaryTrainer {
  /** Larger samples hardly improve a dictionary. */
  public static final int MAX_SAMPLE_BYTES = 2 << 20;

  private static final int DICTIONARY_BYTES = 32 << 10;

  /** With fewer samples, zstd's training fails or finds nothing. */
  private static final int MIN_TRAINING_SAMPLES = 32;

  /** The interval of samples that only rate the result. A prime avoids patterns. */
  private static final int HELD_OUT = 7;

  /** Another dictionary must make bodies this much smaller than the current one does. */
  private static final double MIN_IMPROVEMENT = 0.95;

  private DictionaryTrainer() {}

  /**
   * The content of a dictionary for at least two plain bodies; null if it would not be worthwhile.
   *
   * @param rival the dictionary that it has to beat
   */
  static byte @Nullable [] train(List<byte[]> samples, @Nullable Dictionary rival) {
    List<byte[]> training = new ArrayList<>();
    List<byte[]> heldOut = new ArrayList<>();
    for (int i = 0; i < samples.size(); i++) {
      (i % HELD_OUT == 0 ? heldOut : training).add(samples.get(i));
    }
    // Any bytes are a dictionary, usually a weaker one. It exposes random values without a
    // training.
    byte[] untrained = concatenate(training);
    double untrainedShare = storedShare(untrained, heldOut);
    if (untrainedShare > MIN_IMPROVEMENT) {
      return null;
    }
    byte[] trained = trainWithZstd(training);
    double trainedShare = trained == null ? 1 : storedShare(trained, heldOut);
    double present = rival == null ? 1 : rival.storedShare(heldOut);
    if (Math.min(trainedShare, untrainedShare) > MIN_IMPROVEMENT * present) {
      return null;
    }
    return trainedShare < untrainedShare ? trained : untrained;
  }

  /** Whether some of a few plain bodies shrink with the others as their dictionary. */
  public static boolean areCompressible(List<byte[]> bodies) {
    int half = bodies.size() / 2;
    byte[] untrained = concatenate(bodies.subList(0, half));
    return storedShare(untrained, bodies.subList(half, bodies.size())) <= MIN_IMPROVEMENT;
  }

  private static byte[] concatenate(List<byte[]> samples) {
    ByteCursor into = ByteCursor.allocate(DICTIONARY_BYTES);
    samples.forEach(sample -> into.put(sample, 0, Math.min(sample.length, into.remaining())));
    return into.written();
  }

  private static double storedShare(byte[] content, List<byte[]> bodies) {
    try (Dictionary candidate = new Dictionary(1, content)) {
      return candidate.storedShare(bodies);
    }
  }

  /** Null if the samples are too few or too uniform. One training at a time bounds the memory. */
  private static synchronized byte @Nullable [] trainWithZstd(List<byte[]> samples) {
    if (samples.size() < MIN_TRAINING_SAMPLES) {
      return null;
    }
    ZstdContext.prepare();
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer input = arena.allocate(MAX_SAMPLE_BYTES).asByteBuffer();
      ByteBuffer trained = arena.allocate(DICTIONARY_BYTES).asByteBuffer();
      samples.forEach(input::put);
      int[] sizes = samples.stream().mapToInt(sample -> sample.length).toArray();
      long length = Zstd.trainFromBufferDirect(input, sizes, trained, false);
      if (Zstd.isError(length)) {
        return null;
      }
      byte[] content = new byte[(int) length];
      trained.get(0, content);
      return content;
    }
  }
}
