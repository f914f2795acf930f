package dev.rondo.storage.entry;

import dev.rondo.storage.bytes.SplitMix;

/**
 * Names the result of a merge between regions by its contents, so that replicas which get the same
 * contents in different orders also get the same version. Part of the protocol between nodes.
 */
final class VariantName {
  private VariantName() {}

  /** The merged entry as the variant that has its dots and its expiry. */
  static Entry given(Entry merged) {
    boolean hasHistory = merged.version().generations().history() != null;
    long digest = merged.expiryHybridTime();
    for (DataType type : DataType.values()) {
      Elements elements = merged.elementsOf(type);
      // the order of merges decides whether a string is in one piece or in parts
      if (hasHistory
          && elements instanceof SingleElement string
          && !string.isEmpty()
          && !string.isCounter()) {
        elements = StringParts.divided(string);
      }
      digest = SplitMix.mix(digest) + digestOf(type, elements);
    }
    return merged.with(merged.version().asVariant(digest));
  }

  /** Dots identify values. A tree has the digest in its root. */
  private static long digestOf(DataType type, Elements elements) {
    if (elements instanceof SingleElement string) {
      long digest = 0;
      for (int i = 0; i < string.siblings(); i++) {
        digest += SplitMix.mix(SplitMix.mix(string.dot(i).actor()) ^ string.dot(i).counter());
      }
      return digest;
    }
    TreeElements tree = TreeElements.asTree(type, elements);
    return tree.tree().summary(0, tree.size()).digest();
  }
}
