package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.redis.rdb.DumpProperties;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes Redis's append-only files. They hold commands, which only Redis can replay. The base
 * file looks like a dump, but lacks everything since the last rewrite.
 */
final class AppendOnlyFiles {
  private static final String MANIFEST = ".manifest";

  /** A first command, a timestamp annotation, or a line of a manifest. */
  private static final Pattern TEXT =
      Pattern.compile("\\*\\d+\r\n\\$|#TS:\\d|file .* seq \\d+ type ");

  /** The name of a part of a multi-part file, which Redis has since 7.0. */
  private static final Pattern PART =
      Pattern.compile("(.+?)(\\.\\d+\\.(base\\.rdb|base\\.aof|incr\\.aof)|\\.manifest)");

  private AppendOnlyFiles() {}

  /**
   * @throws IOException with instructions, if this is such a file, a part, or their directory
   */
  static void refuse(Path named) throws IOException {
    Path file = named.toAbsolutePath().normalize();
    if (Files.isDirectory(file)) {
      try (Stream<Path> parts = Files.list(file)) {
        file = parts.filter(part -> part.toString().endsWith(MANIFEST)).findFirst().orElse(file);
      }
    }
    if (Files.isRegularFile(file) && isAppendOnly(file)) {
      throw new IOException(
          "%s is an append-only file (AOF) or a part of one, which only Redis can replay. Run 'redis-server --port 6390 --bind 127.0.0.1 --save \"\" --appendonly yes %s', preferably on a copy, and then 'rondo import redis://127.0.0.1:6390 --once'"
              .formatted(named, location(file)));
    }
  }

  private static boolean isAppendOnly(Path file) throws IOException {
    byte[] head;
    try (InputStream in = Files.newInputStream(file)) {
      head = in.readNBytes(DumpProperties.HEAD_BYTES);
    }
    Map<String, String> properties = DumpProperties.of(head);
    return TEXT.matcher(new String(head, ISO_8859_1)).lookingAt()
        || (head.length == 0 && file.toString().endsWith(".aof"))
        || "1".equals(properties.get("aof-base"))
        || "1".equals(properties.get("aof-preamble"));
  }

  /** The options with which Redis finds the file. */
  private static String location(Path file) {
    Path directory = file.resolveSibling(".").normalize();
    Matcher part = PART.matcher(String.valueOf(file.getFileName()));
    return part.matches()
        ? "--dir %s --appenddirname %s --appendfilename %s"
            .formatted(directory.getParent(), directory.getFileName(), part.group(1))
        : "--dir %s --appendfilename %s".formatted(directory, file.getFileName());
  }
}
