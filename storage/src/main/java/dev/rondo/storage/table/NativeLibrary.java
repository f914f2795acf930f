package dev.rondo.storage.table;

import dev.rondo.storage.StoreException;
import java.util.Objects;
import org.rocksdb.RocksDB;

/** RocksDB's native library. Its jar unpacks it to the temporary directory. */
final class NativeLibrary {
  private NativeLibrary() {}

  /** Loads it, unless that was done already. */
  static void load() {
    try {
      RocksDB.loadLibrary();
    } catch (UnsatisfiedLinkError e) {
      throw StoreException.io(
          "RocksDB cannot be loaded: "
              + e.getMessage()
              + ". It needs the standard C++ library (Debian: libstdc++6), and a temporary"
              + " directory from which libraries may be loaded (-Djava.io.tmpdir=DIR in"
              + " JAVA_TOOL_OPTIONS names another one).",
          e);
    } catch (RuntimeException e) { // how RocksDB wraps an IOException
      throw StoreException.io(
          "RocksDB cannot be unpacked to %s: %s. -Djava.io.tmpdir=DIR in JAVA_TOOL_OPTIONS names another directory."
              .formatted(
                  System.getProperty("java.io.tmpdir"),
                  Objects.requireNonNullElse(e.getCause(), e).getMessage()),
          e);
    }
  }
}
