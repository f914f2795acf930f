package dev.rondo.server.config;

import java.io.IOException;
import java.nio.file.Files;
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
  private static final String OF_FILE = "_FILE";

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
                .map(variable -> assignment(variable.getKey(), variables))
                .toList();
    return new Environment(file == null || file.isEmpty() ? null : Path.of(file), assignments);
  }

  /** The assignments whose secrets were read from files. */
  List<Assignment> ofSecretFiles() {
    return assignments.stream()
        .filter(each -> each.setting().isSecret() && each.origin().endsWith(OF_FILE))
        .toList();
  }

  static boolean isSetting(String name, String value) {
    return name.startsWith(PREFIX)
        && !name.equals(CONFIG)
        && !OF_SCRIPTS.contains(name)
        && !SERVICE_LINK_NAME.matcher(name).matches()
        && !(name.endsWith("_PORT") && SERVICE_LINK_VALUE.matcher(value).matches());
  }

  private static Assignment assignment(String variable, Map<String, String> variables) {
    String plain = variable.replaceFirst(OF_FILE + "$", "");
    String meant =
        Settings.find(settingOf(plain)).filter(Setting::isSecret).isPresent() ? plain : variable;
    return new Assignment(
        settingOf(meant),
        List.of(
            meant.equals(variable)
                ? variables.getOrDefault(variable, "")
                : secret(variables, meant)),
        "environment variable " + variable);
  }

  private static String settingOf(String variable) {
    return variable
        .substring(Math.min(PREFIX.length(), variable.length()))
        .toLowerCase(Locale.ROOT)
        .replace('_', '-');
  }

  /**
   * The secret in a variable, or in the file that the variable with {@code _FILE} names; empty
   * without either.
   *
   * @throws ConfigException if both are set, or the file has no secret
   */
  static String secret(Map<String, String> variables, String variable) {
    String file = variables.getOrDefault(variable + OF_FILE, "");
    if (file.isEmpty()) {
      return variables.getOrDefault(variable, "");
    }
    String origin = "environment variable " + variable + OF_FILE;
    if (variables.containsKey(variable)) {
      throw ConfigException.malformed(origin + ": " + variable + " is set, too");
    }
    try {
      // editors add a byte order mark and a line end
      String secret = Files.readString(Path.of(file)).replaceAll("^\\uFEFF|[\\r\\n]+\\z", "");
      if (secret.isEmpty()) {
        throw ConfigException.malformed(origin + ": " + file + " is empty");
      }
      return secret;
    } catch (IOException e) {
      throw ConfigException.malformed(origin + ": cannot read " + file + " as UTF-8: " + e);
    }
  }
}
