package dev.rondo.server.admin.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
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

  /** Whether a text is the name of a backup. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }
}
