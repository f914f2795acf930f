package dev.rondo.server.command.scripting.functions;

import dev.rondo.server.command.scripting.runtime.Script;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A library of functions.
 *
 * @param name as its first line says
 * @param sha the SHA-1 of the text in hexadecimal digits
 * @param body the whole text
 * @param functions what it registered, at least one
 */
@SuppressWarnings("ArrayRecordComponent") // not to be changed, and never compared
public record Library(String name, String sha, byte[] body, List<Function> functions) {
  /**
   * A function.
   *
   * @param flags the flags that it declares
   */
  public record Function(String name, @Nullable String description, Set<Script.Flag> flags) {
    public Function {
      flags = Set.copyOf(flags);
    }

    /** The name as it is looked up: Redis finds functions in any case. */
    String key() {
      return name.toLowerCase(Locale.ROOT);
    }
  }

  public Library {
    functions = List.copyOf(functions);
  }

  /** The library's id in an interpreter; it changes when the source changes. */
  public String id() {
    return name + ":" + sha;
  }
}
