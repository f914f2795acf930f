package dev.rondo.server.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one setting: a constant, compared by identity.
 *
 * @param <T> the type of its values, which are immutable
 */
public final class Setting<T> {
  private final String name;
  private final List<String> aliases;
  private final ValueType<T> type;
  private final T defaultValue;
  private final boolean changeable;
  private final boolean secret;
  private final boolean fileOnly;
  private final String help;
  private final @Nullable String ignored;

  private Setting(
      String name,
      List<String> aliases,
      ValueType<T> type,
      T defaultValue,
      boolean changeable,
      boolean secret,
      boolean fileOnly,
      String help,
      @Nullable String ignored) {
    this.name = name;
    this.aliases = aliases;
    this.type = type;
    this.defaultValue = defaultValue;
    this.changeable = changeable;
    this.secret = secret;
    this.fileOnly = fileOnly;
    this.help = help;
    this.ignored = ignored;
  }

  /** A setting that is read once, at the start. */
  static <T> Setting<T> fixed(String name, ValueType<T> type, T defaultValue, String help) {
    return new Setting<>(name, List.of(), type, defaultValue, false, false, false, help, null);
  }

  /** A setting that CONFIG SET may change while the node runs. */
  static <T> Setting<T> changeable(String name, ValueType<T> type, T defaultValue, String help) {
    return new Setting<>(name, List.of(), type, defaultValue, true, false, false, help, null);
  }

  /**
   * A setting of Redis that is accepted and has no effect.
   *
   * @param why the reason, as the end of the sentence "has no effect: ..."
   */
  static <T> Setting<T> ignored(String name, ValueType<T> type, T defaultValue, String why) {
    return new Setting<>(
        name, List.of(), type, defaultValue, true, false, false, "No effect: " + why + ".", why);
  }

  /** A copy of this declaration with an alias. */
  Setting<T> alias(String alias) {
    List<String> all = new ArrayList<>(aliases);
    all.add(alias);
    return new Setting<>(
        name, List.copyOf(all), type, defaultValue, changeable, secret, fileOnly, help, ignored);
  }

  /** This declaration with a value that CONFIG SET may not change. */
  Setting<T> immutable() {
    return new Setting<>(name, aliases, type, defaultValue, false, secret, fileOnly, help, ignored);
  }

  /** A copy of this declaration that is hidden from CONFIG GET and CONFIG SET, as in Redis. */
  Setting<T> fileOnly() {
    return new Setting<>(name, aliases, type, defaultValue, false, secret, true, help, ignored);
  }

  /** This declaration with a value that is never shown in messages. */
  Setting<T> secret() {
    return new Setting<>(
        name, aliases, type, defaultValue, changeable, true, fileOnly, help, ignored);
  }

  /** The name in the file, in CONFIG GET, and after {@code --}. */
  public String name() {
    return name;
  }

  /** Older names of Redis for the same setting. */
  public List<String> aliases() {
    return aliases;
  }

  public ValueType<T> type() {
    return type;
  }

  public T defaultValue() {
    return defaultValue;
  }

  /** The default as help shows it, see {@link ValueType#document}. */
  public String documentedDefault() {
    return type.document(defaultValue);
  }

  /** Whether CONFIG SET may change it. */
  public boolean isChangeable() {
    return changeable;
  }

  /** Whether only files, flags and variables know it, not CONFIG GET and CONFIG SET. */
  boolean isFileOnly() {
    return fileOnly;
  }

  /** Whether its value must not appear in messages and logs. */
  public boolean isSecret() {
    return secret;
  }

  /** What it does and in what unit, in one or two sentences. */
  public String help() {
    return help;
  }

  /**
   * Why it has no effect, for a setting that is only accepted for compatibility; otherwise null.
   */
  public @Nullable String ignoredBecause() {
    return ignored;
  }

  @Override
  public String toString() {
    return name;
  }
}
