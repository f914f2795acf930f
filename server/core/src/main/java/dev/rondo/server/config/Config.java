package dev.rondo.server.config;

import dev.rondo.server.redis.syntax.GlobPattern;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a running node. Every method may be called from any thread. Reading is one
 * volatile read and one look-up; changes happen one at a time.
 */
public final class Config {
  /**
   * One of the pairs of CONFIG SET.
   *
   * @param name a setting's name, in any case
   * @param value its new value as text
   */
  public record Change(String name, String value) {
    /** Whether it has the name of a setting, in any case. */
    public boolean isOf(Setting<?> setting) {
      return name.equalsIgnoreCase(setting.name());
    }
  }

  private record Listener<T>(Setting<T> setting, Consumer<T> consumer) {
    void notifyOf(SettingValues values) {
      consumer.accept(values.get(setting));
    }
  }

  private final @Nullable Path file;

  /** The secrets that have files of their own, and so stay out of the config file. */
  private final SettingValues ofSecretFiles;

  private final List<Listener<?>> checks = new CopyOnWriteArrayList<>();
  private final List<Listener<?>> listeners = new CopyOnWriteArrayList<>();
  private final List<UnaryOperator<SettingValues>> changedElsewhere = new CopyOnWriteArrayList<>();
  private final List<Runnable> rewriteListeners = new CopyOnWriteArrayList<>();
  private volatile SettingValues values;

  Config(SettingValues values, @Nullable Path file, SettingValues ofSecretFiles) {
    this.ofSecretFiles = ofSecretFiles;
    this.values = values;
    this.file = file;
  }

  /** A config with nothing but defaults. */
  public static Config defaults() {
    return new Config(SettingValues.DEFAULTS, null, SettingValues.DEFAULTS);
  }

  /** The value of a setting. */
  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** The config file the node was started with, absolute, or null. */
  public @Nullable Path file() {
    return file;
  }

  /**
   * Registers a listener for a setting. It is called on the thread that changes it and before that
   * change is acknowledged.
   *
   * @param consumer must not block; it may refuse the value with {@link ConfigException#rejected}
   */
  public <T> void onChange(Setting<T> setting, Consumer<T> consumer) {
    listeners.add(new Listener<>(setting, consumer));
  }

  /**
   * Registers a check of a setting's new values, for a condition in which nodes can differ. It runs
   * before any node changes the setting.
   *
   * @param check has no effect, except that it may throw {@link ConfigException#rejected}
   */
  public <T> void onCheck(Setting<T> setting, Consumer<T> check) {
    checks.add(new Listener<>(setting, check));
  }

  /**
   * For a setting that other commands change: registers the source of its value for CONFIG REWRITE.
   *
   * @param now returns the value to write to the file
   */
  public <T> void onRewrite(Setting<T> setting, Supplier<T> now) {
    changedElsewhere.add(all -> all.with(setting, now.get()));
  }

  /** Registers a task that runs when CONFIG REWRITE has written the file. */
  public void afterRewrite(Runnable listener) {
    rewriteListeners.add(listener);
  }

  /** {@link #set(List)} with one pair. */
  public void set(String name, String value) {
    set(List.of(new Change(name, value)));
  }

  /**
   * CONFIG SET: all changes or none. When a listener refuses, the earlier listeners receive the old
   * values.
   *
   * @throws ConfigException with the text for the client when a setting is unknown, named twice or
   *     not changeable, or a value is bad or refused
   */
  public synchronized void set(List<Change> changes) {
    SettingValues before = values;
    SettingValues after = checked(changes, before);
    values = after;
    notifyListeners(before, after);
  }

  /** Throws as {@link #set(List)} does before it notifies the listeners, and changes nothing. */
  public void check(List<Change> changes) {
    var _ = checked(changes, values);
  }

  private SettingValues checked(List<Change> changes, SettingValues before) {
    Set<Setting<?>> named = new HashSet<>();
    List<Assignment> assignments = new ArrayList<>();
    for (Change change : changes) {
      Assignment assignment = new Assignment(change.name(), List.of(change.value()), "CONFIG SET");
      Setting<?> setting = assignment.setting();
      if (setting.isFileOnly()) {
        throw ConfigException.unknown(change.name(), assignment.origin());
      }
      if (!setting.isChangeable()) {
        throw ConfigException.immutable(change.name());
      }
      if (!named.add(setting)) {
        throw ConfigException.duplicate(change.name());
      }
      assignments.add(assignment);
    }
    SettingValues after = Assignment.applyAll(assignments, before);
    for (Listener<?> check : checks) {
      if (!after.sameValue(check.setting(), before)) {
        check.notifyOf(after);
      }
    }
    return after;
  }

  private void notifyListeners(SettingValues before, SettingValues after) {
    List<Listener<?>> notified = new ArrayList<>();
    for (Listener<?> listener : listeners) {
      if (!after.sameValue(listener.setting(), before)) {
        notified.add(listener);
        try {
          listener.notifyOf(after);
        } catch (RuntimeException e) {
          values = before;
          rollBack(notified, before, e);
          throw e;
        }
      }
    }
  }

  private static void rollBack(
      List<Listener<?>> notified, SettingValues before, RuntimeException cause) {
    for (Listener<?> listener : notified) {
      try {
        listener.notifyOf(before);
      } catch (RuntimeException e) {
        cause.addSuppressed(e);
      }
    }
  }

  /** A setting's value as CONFIG GET shows it, or empty when there is no such setting. */
  public Optional<String> format(String name) {
    SettingValues now = values;
    return Settings.find(name).map(now::format);
  }

  /**
   * CONFIG GET: names and values that match any of the patterns. A pattern without wildcards is a
   * name in any case, and is returned as first spelled, as in Redis. A setting with an alias
   * appears under both names.
   */
  public Map<String, String> find(List<String> patterns) {
    SettingValues now = values;
    Map<String, String> found = new LinkedHashMap<>();
    Set<String> foundInLowerCase = new HashSet<>();
    BiConsumer<String, Setting<?>> take =
        (name, setting) -> {
          if (!setting.isFileOnly() && foundInLowerCase.add(name.toLowerCase(Locale.ROOT))) {
            found.put(
                name,
                setting.equals(ClusterSettings.DIRECT_PORT)
                    ? Integer.toString(ClusterSettings.directPort(this))
                    : now.format(setting));
          }
        };
    for (String pattern : patterns) {
      if (pattern.chars().noneMatch(c -> c == '*' || c == '?' || c == '[')) {
        Settings.find(pattern).ifPresent(setting -> take.accept(pattern, setting));
      } else {
        GlobPattern glob = GlobPattern.compile(pattern.getBytes(StandardCharsets.UTF_8), true);
        for (Setting<?> setting : Settings.all()) {
          Stream.concat(Stream.of(setting.name()), setting.aliases().stream())
              .filter(name -> glob.matches(name.getBytes(StandardCharsets.UTF_8)))
              .forEach(name -> take.accept(name, setting));
        }
      }
    }
    return found;
  }

  /**
   * CONFIG REWRITE: writes the current values into the file the node was started with, see {@link
   * ConfigRewriter}. Blocks on the disk.
   *
   * @throws ConfigException when there is no file or it cannot be written
   */
  public synchronized void rewrite() {
    if (file == null) {
      throw ConfigException.noFile();
    }
    changedElsewhere.forEach(change -> values = change.apply(values));
    ConfigFile current = ConfigFile.read(file);
    SettingValues wanted = values;
    for (Setting<?> setting : Settings.all()) {
      if (!ofSecretFiles.isDefault(setting) && values.sameValue(setting, ofSecretFiles)) {
        wanted = wanted.withValueOf(setting, current.values());
      }
    }
    ConfigFile rewritten = new ConfigFile(current.path(), ConfigRewriter.rewrite(current, wanted));
    SettingValues read = rewritten.values();
    for (Setting<?> setting : Settings.all()) {
      if (!wanted.sameValue(setting, read)) {
        throw ConfigException.file(
            setting.name() + " is set in a file that " + file + " includes: change it there", null);
      }
    }
    rewritten.write();
    rewriteListeners.forEach(Runnable::run);
  }

  /**
   * One line for each setting that was given a value and has no effect, saying why; for the log at
   * start.
   */
  public List<String> notes() {
    SettingValues now = values;
    List<String> notes = new ArrayList<>();
    for (Setting<?> setting : Settings.all()) {
      String why = setting.ignoredBecause();
      if (why != null && !now.isDefault(setting)) {
        String shown = setting.isSecret() ? "" : " \"" + now.format(setting) + "\"";
        notes.add(setting.name() + shown + " has no effect: " + why);
      }
    }
    return notes;
  }
}
