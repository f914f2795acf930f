package dev.rondo.storage.tree;

/** Computes the {@link Summary} of one element. Pure. */
@FunctionalInterface
public interface Measure {
  /** Only counts elements. */
  Measure COUNT =
      (key, value) ->
          new Summary(1, 1, 0, Summary.NO_END, 0, key.length + value.length, Summary.NO_DIGEST);

  /** The summary of one element; its count is 1. */
  Summary of(byte[] key, byte[] value);
}
