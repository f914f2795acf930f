package dev.rondo.server.redis.lua;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.files.LibraryDirectory;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.lua51.Lua51Natives;

/**
 * Lua's native library, and the source of the sandbox.
 *
 * <p>luajava would load the library from a fixed path in the shared temporary directory, which
 * another user can create first, and it has no option for another path. So this class loads the
 * library, and takes the steps that follow in the constructor of {@link Lua51Natives}.
 */
public final class LuaLibrary {
  @GuardedBy("LuaLibrary.class")
  private static byte @Nullable [] prelude;

  private LuaLibrary() {}

  /**
   * Loads both, unless that was done already.
   *
   * @throws IllegalStateException with the reason why scripts cannot run
   */
  public static void load() {
    var _ = prelude();
  }

  /** The source of the sandbox, once the library is {@linkplain #load loaded}. */
  static synchronized byte[] prelude() {
    if (prelude == null) {
      try (InputStream in = resource("prelude.lua")) {
        byte[] source = in.readAllBytes();
        link();
        prelude = source;
      } catch (IOException | ReflectiveOperationException | LinkageError e) {
        throw new IllegalStateException("Lua cannot be loaded: " + e, e);
      }
    }
    return prelude;
  }

  @SuppressWarnings("restricted") // the launcher enables native access
  private static void link() throws IOException, ReflectiveOperationException {
    String cpu = System.getProperty("os.arch");
    String name =
        System.mapLibraryName(
            "lua51"
                + (cpu.matches("arm.*|aarch64") ? "arm" : "")
                + (cpu.contains("64") ? "64" : ""));
    try (InputStream in = resource("/" + name);
        LibraryDirectory directory = LibraryDirectory.create()) {
      Path file = directory.path().resolve(name);
      Files.copy(in, file);
      System.load(file.toString());
    }
    Method initBindings = Lua51Natives.class.getDeclaredMethod("initBindings");
    initBindings.setAccessible(true);
    if (!initBindings.invoke(null).equals(0)) {
      throw new UnsatisfiedLinkError(name + " does not find its Java classes");
    }
    Field field = Lua51Natives.class.getDeclaredField("loaded");
    field.setAccessible(true);
    @SuppressWarnings("unchecked") // the field's declared type
    AtomicReference<String> loaded = (AtomicReference<String>) field.get(null);
    loaded.set(name);
  }

  private static InputStream resource(String name) throws IOException {
    InputStream in = LuaLibrary.class.getResourceAsStream(name);
    if (in == null) {
      throw new FileNotFoundException(name);
    }
    return in;
  }
}
