package dev.rondo.server.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Code that is given arbitrary bytes. It may refuse them, but only in the way that it declares. */
interface FuzzTarget extends AutoCloseable {
  /** The kinds of input, as {@code scripts/dev/fuzz} names them. */
  List<String> KINDS = List.of("scripts", "requests", "dumps", "settings", "messages", "files");

  /** The target of a kind, which keeps its files in an empty directory. */
  static FuzzTarget open(String kind, Path directory) {
    return switch (kind) {
      case "scripts" -> new ScriptTarget();
      case "requests" -> new RequestTarget(directory);
      case "dumps" -> new DumpTarget(directory);
      case "settings" -> new SettingsTarget(directory);
      case "messages" -> new MessageTarget();
      case "files" -> new FileTarget(directory);
      default -> throw new IllegalArgumentException(kind + " is not one of " + KINDS);
    };
  }

  /** Valid inputs, from which a fuzzer derives others. */
  List<byte[]> seeds() throws IOException;

  /** Runs one input, which is not empty. Whatever this throws is a finding. */
  void run(byte[] input) throws Exception;

  @Override
  default void close() {}
}
