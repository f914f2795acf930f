package dev.rondo.storage.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.LibraryDirectory;
import java.io.IOException;
import java.util.Objects;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** RocksDB's native library, which is unpacked from its jar to a {@link LibraryDirectory}. */
final class NativeLibrary {
  @GuardedBy("NativeLibrary.class")
  private static boolean isLoaded;

  private NativeLibrary() {}

  /** Loads it, unless that was done already. */
  static synchronized void load() {
    if (isLoaded) {
      return;
    }
    try (LibraryDirectory directory = LibraryDirectory.create()) {
      NativeLibraryLoader.getInstance().loadLibrary(directory.path().toString());
      RocksDB.loadLibrary(); // finds it loaded
      isLoaded = true;
    } catch (UnsatisfiedLinkError e) {
      throw StoreException.io(
          "RocksDB cannot be loaded: "
              + e.getMessage()
              + ". It needs the standard C++ library (Debian: libstdc++6), and a temporary"
              + " directory from which libraries may be loaded (-Djava.io.tmpdir=DIR in"
              + " JAVA_TOOL_OPTIONS names another one).",
          e);
    } catch (IOException | RuntimeException e) {
      throw StoreException.io(
          "RocksDB cannot be unpacked to %s: %s. -Djava.io.tmpdir=DIR in JAVA_TOOL_OPTIONS names another directory."
              .formatted(
                  System.getProperty("java.io.tmpdir"),
                  Objects.requireNonNullElse(e.getCause(), e)),
          e);
    }
  }
}
