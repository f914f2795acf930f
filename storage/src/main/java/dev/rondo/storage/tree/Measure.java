package dev.rondo.storage.tree;

/** Computes the {@link Summary} of elements. Pure. */
@FunctionalInterface
public interface Measure {
  /** Only counts elements and their bytes. */
  Measure COUNT =
      (run, from, to) -> {
        long bytes = 0;
        for (int i = from; i < to; i++) {
          bytes += run.keyEnd(i) - run.keyStart(i) + run.valueEnd(i) - run.valueStart(i);
        }
        return new Summary(to - from, to - from, 0, Summary.NO_END, 0, bytes, Summary.NO_DIGEST);
      };

  /** The summary of the elements from one index to another, which is not included. */
  Summary of(ElementRun run, int from, int to);
}
