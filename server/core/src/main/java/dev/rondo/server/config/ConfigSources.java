package dev.rondo.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where settings come from. Later sources win: the defaults, the file, the environment, the flags.
 * A source that mentions a setting replaces what earlier ones said about it.
 *
 * <p>The file is the one the flags name, else the one that {@code RONDO_CONFIG} names, else none.
 *
 * @param environment all environment variables; those that begin with {@value Environment#PREFIX}
 *     count
 * @param flags the command line after the program's name and subcommand, see {@link Flags}
 */
public record ConfigSources(Map<String, String> environment, List<String> flags) {
  public ConfigSources {
    environment = Map.copyOf(environment);
    flags = List.copyOf(flags);
  }

  /** Flags alone, for example {@code ofFlags("--port", "0")}. */
  public static ConfigSources ofFlags(String... flags) {
    return new ConfigSources(Map.of(), List.of(flags));
  }

  /**
   * Reads the sources.
   *
   * @throws ConfigException when a source cannot be read, names an unknown setting or has a bad
   *     value
   */
  public Config resolve() {
    Flags fromFlags = Flags.parse(flags);
    Environment fromEnvironment = Environment.parse(environment);
    Path path = fromFlags.file() == null ? fromEnvironment.file() : fromFlags.file();
    @Nullable ConfigFile file = path == null ? null : ConfigFile.read(path);
    SettingValues values = file == null ? SettingValues.DEFAULTS : file.values();
    values = Assignment.applyAll(Includes.resolve(fromEnvironment.assignments()), values);
    values = Assignment.applyAll(Includes.resolve(fromFlags.assignments()), values);
    return new Config(
        values,
        file == null ? null : file.path(),
        Assignment.applyAll(fromEnvironment.ofSecretFiles(), SettingValues.DEFAULTS));
  }

  /** The password that a node would take from its environment; empty for none. */
  public static String password(Map<String, String> environment) {
    return Environment.secret(environment, "RONDO_REQUIREPASS");
  }

  /** The value of a variable, unless it is missing or Kubernetes has set it for a service. */
  public static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name))
        .filter(value -> Environment.isSetting(name, value));
  }
}
