package dev.rondo.server.tools.bench;

import dev.rondo.storage.bytes.Hashes;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that a client sends together, to the server of one key, before it waits for replies. */
final class Step {
  private static final byte[][] MULTI = {Workload.bytes("MULTI")};
  private static final byte[][] EXEC = {Workload.bytes("EXEC")};

  final byte[] key;
  final List<byte[][]> commands;

  /** Whether an empty reply means that the session is missing. */
  final boolean loadsSession;

  private final @Nullable Script script;

  /** A Lua script with one key and one argument. */
  record Script(String source, String sha1) {
    static Script of(String source) {
      return new Script(source, Hashes.hex("SHA-1", Workload.bytes(source)));
    }

    Step call(String key, String argument) {
      byte[][] words = words("EVALSHA", sha1, "1", key, argument);
      return new Step(words[3], Collections.singletonList(words), false, this);
    }
  }

  Step(byte[][] words, boolean loadsSession) {
    this(words[1], Collections.singletonList(words), loadsSession, null);
  }

  private Step(byte[] key, List<byte[][]> commands, boolean loadsSession, @Nullable Script script) {
    this.key = key;
    this.commands = commands;
    this.loadsSession = loadsSession;
    this.script = script;
  }

  /** A command whose first argument is its key. Words other than byte arrays are sent as text. */
  static Step command(Object... words) {
    return new Step(words(words), false);
  }

  static Step loadSession(String command, String key) {
    return new Step(words(command, key), true);
  }

  static Step transaction(Step first, Step second) {
    return new Step(
        first.key,
        List.of(MULTI, first.commands.getFirst(), second.commands.getFirst(), EXEC),
        false,
        null);
  }

  /** The EVAL that replaces an EVALSHA after NOSCRIPT; null for any other step. */
  @Nullable Step withSource() {
    if (script == null) {
      return null;
    }
    byte[][] words = commands.getFirst().clone();
    words[0] = Workload.bytes("EVAL");
    words[1] = Workload.bytes(script.source());
    return new Step(key, Collections.singletonList(words), false, null);
  }

  private static byte[][] words(Object... words) {
    byte[][] encoded = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      encoded[i] = words[i] instanceof byte[] bytes ? bytes : Workload.bytes(words[i].toString());
    }
    return encoded;
  }
}
