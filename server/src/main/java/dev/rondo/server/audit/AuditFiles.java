package dev.rondo.server.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.server.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log to a directory. As with the server log, the caller's thread writes, so no
 * event waits in a queue that could overflow.
 */
public final class AuditFiles implements AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFiles.class);
  private static final int VERSION = 1;
  private static final int MAX_ARGUMENTS = 256;
  private static final int MAX_TEXT = 256;
  private static final String CUT = "...";

  /** The fields of a line. */
  public record Line(
      long version,
      String time,
      String user,
      String address,
      String action,
      List<String> arguments,
      String result) {}

  private final Map<Kind, RotatingFile> files = new EnumMap<>(Kind.class);
  private final Set<Kind> failing = ConcurrentHashMap.newKeySet();
  private final InstantSource clock;

  /**
   * @param keep how many full files of each kind
   */
  public AuditFiles(Path directory, long maxFileBytes, int keep, InstantSource clock) {
    this.clock = clock;
    for (Kind kind : Kind.values()) {
      String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + ".log";
      files.put(kind, new RotatingFile(directory, name, maxFileBytes, keep));
    }
  }

  @Override
  public void add(Kind kind, Event event) {
    String line = Json.of(lineOf(event));
    try {
      Objects.requireNonNull(files.get(kind)).append((line + "\n").getBytes(US_ASCII));
      failing.remove(kind);
    } catch (IOException e) {
      // refusals must not flood the server log either
      if (failing.add(kind) || kind == Kind.ACTIONS) {
        LOG.error("event=audit-log-failed cause={} line={}", e.toString(), line);
      }
    }
  }

  private Line lineOf(Event event) {
    List<String> arguments = new ArrayList<>();
    event.arguments().stream().limit(MAX_ARGUMENTS).forEach(each -> arguments.add(printable(each)));
    if (event.arguments().size() > MAX_ARGUMENTS) {
      arguments.add(CUT);
    }
    return new Line(
        VERSION,
        Instant.ofEpochMilli(clock.millis()).toString(),
        printable(event.user()),
        printable(event.address()),
        printable(event.action()),
        arguments,
        printable(event.result()));
  }

  private static String printable(String text) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < Math.min(text.length(), MAX_TEXT); i++) {
      char c = text.charAt(i);
      if (c >= ' ' && c <= '~' && c != '\\') {
        shown.append(c);
      } else {
        shown.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
      }
    }
    return shown + (text.length() > MAX_TEXT ? CUT : "");
  }
}
