package dev.rondo.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Settings in environment variables: {@code RONDO_} and the name in capitals with underscores for
 * dashes, as in {@code RONDO_ADMIN_PORT=9121}. {@code RONDO_CONFIG} names the config file.
 *
 * @param file the config file named, if any
 * @param assignments the settings, ordered by name
 */
record Environment(@Nullable Path file, List<Assignment> assignments) {
  static final String PREFIX = "RONDO_";
  private static final String CONFIG = PREFIX + "CONFIG";

  /** Variables of the scripts and of the backup timer, which may share a node's environment. */
  private static final Set<String> OF_SCRIPTS =
      Set.of(
          "RONDO_BACKUP_OPTIONS",
          "RONDO_CERTIFICATE_DAYS",
          "RONDO_CLASSPATH",
          "RONDO_HOME",
          "RONDO_JAVA_OPTS",
          "RONDO_JOBS",
          "RONDO_LIB");

  /**
   * Variables that Kubernetes sets in every container if a service is named rondo or
   * rondo-something. They are ignored, although one of them, RONDO_PORT, looks like a setting.
   */
  private static final Pattern SERVICE_LINK_NAME =
      Pattern.compile(
          "RONDO_(.+_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");

  private static final Pattern SERVICE_LINK_VALUE = Pattern.compile("(tcp|udp|sctp)://.*");

  Environment {
    assignments = List.copyOf(assignments);
  }

  /** Extracts Rondo's settings from the environment variables. */
  static Environment parse(Map<String, String> variables) {
    String file = variables.get(CONFIG);
    List<Assignment> assignments =
        new TreeMap<>(variables)
            .entrySet().stream()
                .filter(variable -> isSetting(variable.getKey(), variable.getValue()))
                .map(variable -> assignment(variable.getKey(), variable.getValue()))
                .toList();
    return new Environment(file == null || file.isEmpty() ? null : Path.of(file), assignments);
  }

  static boolean isSetting(String name, String value) {
    return name.startsWith(PREFIX)
        && !name.equals(CONFIG)
        && !OF_SCRIPTS.contains(name)
        && !SERVICE_LINK_NAME.matcher(name).matches()
        && !(name.endsWith("_PORT") && SERVICE_LINK_VALUE.matcher(value).matches());
  }

  private static Assignment assignment(String variable, String value) {
    String name = variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    return new Assignment(name, List.of(value), "environment variable " + variable);
  }
}
