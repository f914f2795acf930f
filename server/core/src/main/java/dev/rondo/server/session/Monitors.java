package dev.rondo.server.session;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ObjLongConsumer;

/**
 * The clients that see every command: MONITOR. Thread-safe.
 *
 * <p>A line looks like {@code 1339518083.107412 [0 127.0.0.1:60866] "get" "x"} (Redis command page
 * MONITOR); of a script's commands {@code [0 lua]}.
 */
public final class Monitors {
  private final InstantSource clock;
  private final List<Session> monitors = new CopyOnWriteArrayList<>();

  public Monitors(InstantSource clock) {
    this.clock = clock;
  }

  public void add(Session session) {
    if (!monitors.contains(session)) {
      monitors.add(session);
    }
  }

  public void remove(Session session) {
    monitors.remove(session);
  }

  public boolean isEmpty() {
    return monitors.isEmpty();
  }

  public int count() {
    return monitors.size();
  }

  /** Shows a command to all monitors. */
  public void feed(Session sender, byte[][] arguments) {
    feed(sender, arguments, (task, _) -> task.run());
  }

  /**
   * Shows a command to all monitors, at a time that the caller chooses.
   *
   * @param when takes the task that shows the command, and the memory that the task holds
   */
  public void feed(Session sender, byte[][] arguments, ObjLongConsumer<Runnable> when) {
    String line = line(sender, arguments);
    when.accept(
        () -> monitors.forEach(each -> each.connection().push(out -> out.simple(line))),
        line.length());
  }

  private String line(Session sender, byte[][] arguments) {
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    StringBuilder line = new StringBuilder(64);
    line.append(micros / 1_000_000L)
        .append('.')
        .append("%06d".formatted(micros % 1_000_000L))
        .append(" [")
        .append(sender.database())
        .append(' ')
        .append(sender.isScript() ? "lua" : source(sender.connection()))
        .append(']');
    for (byte[] argument : arguments) {
      line.append(' ');
      quote(argument, line);
    }
    return line.toString();
  }

  private static String source(ClientConnection client) {
    String address = client.remoteAddress();
    return client.isUnixSocket()
        ? "unix:" + address.substring(0, address.lastIndexOf(':'))
        : address;
  }

  /** Appends bytes as Redis shows them: in quotes, with unprintable bytes escaped. */
  static void quote(byte[] bytes, StringBuilder into) {
    into.append('"');
    for (char c : new String(bytes, StandardCharsets.ISO_8859_1).toCharArray()) {
      switch (c) {
        case '"', '\\' -> into.append('\\').append(c);
        case '\n' -> into.append("\\n");
        case '\r' -> into.append("\\r");
        case '\t' -> into.append("\\t");
        case 0x07 -> into.append("\\a");
        case '\b' -> into.append("\\b");
        default -> {
          if (c >= ' ' && c < 0x7F) {
            into.append(c);
          } else {
            into.append("\\x%02x".formatted((int) c));
          }
        }
      }
    }
    into.append('"');
  }
}
