package dev.rondo.server.redis.lua;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51;

/**
 * Lua's native library. luajava unpacks it to one file in the temporary directory, which all
 * processes of a user share, and it writes that file in place. So one process at a time may check
 * whether it exists: another could load half of it.
 */
final class LuaLibrary {
  private static final Logger LOG = LoggerFactory.getLogger(LuaLibrary.class);

  static {
    load();
  }

  private LuaLibrary() {}

  /** A new interpreter. */
  static Lua newState() {
    return new Lua51();
  }

  private static void load() {
    Path lock =
        Path.of(
            System.getProperty("java.io.tmpdir"),
            "rondo-lua-" + System.getProperty("user.name") + ".lock");
    try (FileChannel file =
            FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held = file.lock()) {
      LOG.debug("looking for Lua's library, {}", held);
      new Lua51().close();
    } catch (IOException e) {
      LOG.debug("Lua's library is loaded without a lock: {}", e.getMessage());
    }
  }
}
