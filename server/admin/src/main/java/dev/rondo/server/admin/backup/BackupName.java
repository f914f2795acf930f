package dev.rondo.server.admin.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;

/** The names of backups: their moment in UTC, {@code 20240131T235959999Z}, so that names ascend. */
public final class BackupName {
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern NAME = Pattern.compile("\\d{8}T\\d{9}Z");

  private BackupName() {}

  /** The name of a backup that is begun at a moment. */
  public static String of(Instant moment) {
    return FORMAT.format(moment);
  }

  /** The time of a backup in whole seconds; empty if its directory was renamed. */
  static Optional<Instant> timeOf(String name) {
    try {
      return Optional.of(FORMAT.parse(name, Instant::from).truncatedTo(ChronoUnit.SECONDS));
    } catch (DateTimeParseException renamed) {
      return Optional.empty();
    }
  }

  /** Whether a text is the name of a backup. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** The day of a backup, in UTC. */
  static String dayOf(String name) {
    return name.substring(0, name.indexOf('T'));
  }
}
