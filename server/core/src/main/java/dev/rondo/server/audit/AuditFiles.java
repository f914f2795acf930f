package dev.rondo.server.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log to a directory. Events wait in a bounded queue for each file, because their
 * callers are event loops, which must not wait for the disk. Anybody can cause refusals, so their
 * rate is limited.
 */
public final class AuditFiles implements AuditLog, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFiles.class);

  /** The interval of writing refusals, at most {@link #MAX_REFUSALS} of each kind. */
  private static final long REFUSAL_MILLIS = 100;

  static final int MAX_REFUSALS = 100;
  static final int MAX_WAITING_BYTES = 4 << 20;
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

  /** Runs tasks on one thread that may wait for the disk. */
  public interface Writer {
    void schedule(Runnable task, long delayMillis);
  }

  private final Map<Kind, QueuedFile> files = new EnumMap<>(Kind.class);
  private final InstantSource clock;
  private final Writer writer;

  /**
   * @param keep how many full files of each kind
   */
  public AuditFiles(
      Path directory, long maxFileBytes, int keep, InstantSource clock, Writer writer) {
    this.clock = clock;
    this.writer = writer;
    for (Kind kind : Kind.values()) {
      String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + ".log";
      RotatingFile file = new RotatingFile(directory, name, maxFileBytes, keep);
      files.put(kind, new QueuedFile(file, kind != Kind.ACTIONS));
    }
  }

  @Override
  public void add(Kind kind, Event event) {
    Objects.requireNonNull(files.get(kind)).add(Json.of(lineOf(event)));
  }

  /** Writes the waiting events on this thread. The writer must have ended. */
  @Override
  public void close() {
    files.values().forEach(QueuedFile::write);
  }

  /** A file, and the lines that wait for it. */
  private final class QueuedFile {
    private final RotatingFile file;
    private final boolean hasRefusals;

    @GuardedBy("this")
    private List<String> waiting = new ArrayList<>();

    @GuardedBy("this")
    private long waitingBytes;

    @GuardedBy("this")
    private long omitted;

    /** Used only by the writer. */
    private boolean isFailing;

    QueuedFile(RotatingFile file, boolean hasRefusals) {
      this.file = file;
      this.hasRefusals = hasRefusals;
    }

    synchronized void add(String line) {
      if (waiting.isEmpty()) {
        writer.schedule(this::write, hasRefusals ? REFUSAL_MILLIS : 0);
      }
      if (hasRefusals ? waiting.size() < MAX_REFUSALS : waitingBytes < MAX_WAITING_BYTES) {
        waiting.add(line);
        waitingBytes += line.length();
        return;
      }
      omitted++;
      if (!hasRefusals) {
        LOG.error("event=audit-log-failed cause=the disk is too slow line={}", line);
      }
    }

    private synchronized List<String> take() {
      List<String> lines = waiting;
      if (omitted > 0) {
        lines.add(Json.of(lineOf(new Event("", "", "OMITTED", List.of("" + omitted), OK))));
      }
      waiting = new ArrayList<>();
      waitingBytes = 0;
      omitted = 0;
      return lines;
    }

    void write() {
      for (String line : take()) {
        try {
          file.append((line + "\n").getBytes(US_ASCII));
          isFailing = false;
        } catch (IOException e) {
          // refusals must not flood the server log either
          if (!isFailing || !hasRefusals) {
            LOG.error("event=audit-log-failed cause={} line={}", e.toString(), line);
          }
          isFailing = true;
        }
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
