package dev.rondo.server.acl;

import dev.rondo.server.redis.syntax.GlobPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One set of permissions. A user has at least one; a call is allowed when one of them allows all of
 * it: the command, its keys and its channels. Immutable.
 */
public final class Selector {
  /** Nothing is allowed. */
  static final Selector NOTHING =
      new Selector(CommandRules.NONE, false, List.of(), false, List.of());

  /** Everything is allowed. */
  static final Selector EVERYTHING =
      new Selector(CommandRules.ALL, true, List.of(), true, List.of());

  private final CommandRules commands;
  private final boolean allKeys;
  private final List<KeyPattern> keys;
  private final boolean allChannels;
  private final List<Channels> channels;

  /** Channels that may be used. */
  private record Channels(String text, GlobPattern pattern) {}

  private Selector(
      CommandRules commands,
      boolean allKeys,
      List<KeyPattern> keys,
      boolean allChannels,
      List<Channels> channels) {
    this.commands = commands;
    this.allKeys = allKeys;
    this.keys = List.copyOf(keys);
    this.allChannels = allChannels;
    this.channels = List.copyOf(channels);
  }

  // Construction.

  Selector withCommands(CommandRules rules) {
    return new Selector(rules, allKeys, keys, allChannels, channels);
  }

  Selector withAllKeys(boolean all) {
    return new Selector(commands, all, List.of(), allChannels, channels);
  }

  Selector withAllChannels(boolean all) {
    return new Selector(commands, allKeys, keys, all, List.of());
  }

  /** A copy with one more key pattern. If the pattern exists, the permissions are merged. */
  Selector withKeys(String text, boolean read, boolean write) {
    List<KeyPattern> all = new ArrayList<>(keys);
    for (int i = 0; i < all.size(); i++) {
      KeyPattern same = all.get(i);
      if (same.text().equals(text)) {
        all.set(i, KeyPattern.of(text, read || same.read(), write || same.write()));
        return new Selector(commands, allKeys, all, allChannels, channels);
      }
    }
    all.add(KeyPattern.of(text, read, write));
    return new Selector(commands, allKeys, all, allChannels, channels);
  }

  Selector withChannels(String text) {
    if (channels.stream().anyMatch(same -> same.text().equals(text))) {
      return this;
    }
    List<Channels> all = new ArrayList<>(channels);
    all.add(new Channels(text, GlobPattern.compile(Text.bytes(text))));
    return new Selector(commands, allKeys, keys, allChannels, all);
  }

  // What it allows.

  /** The rules for commands. */
  public CommandRules commands() {
    return commands;
  }

  /** Whether every key may be read and written. */
  public boolean allowsAllKeys() {
    return allKeys;
  }

  /** Whether every channel may be used. */
  public boolean allowsAllChannels() {
    return allChannels;
  }

  boolean allowsEverything() {
    return allKeys && allChannels && commands.allowAll();
  }

  /** Whether every key may be read, whatever its name. */
  public boolean allowsReadingAllKeys() {
    return allKeys || keys.stream().anyMatch(each -> each.read() && each.text().equals("*"));
  }

  /** Whether the given read or write access to a key is allowed. */
  public boolean allowsKey(byte[] key, boolean reads, boolean writes) {
    if (allKeys) {
      return true;
    }
    for (KeyPattern each : keys) {
      if (each.allows(key, reads, writes)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a channel may be used.
   *
   * @param isPattern whether it is a pattern that a client subscribes to: then it has to be one of
   *     this selector's, literally
   */
  public boolean allowsChannel(byte[] channel, boolean isPattern) {
    if (allChannels) {
      return true;
    }
    if (isPattern) {
      String text = Text.of(channel);
      return channels.stream().anyMatch(each -> each.text().equals(text));
    }
    return channels.stream().anyMatch(each -> each.pattern().matches(channel));
  }

  // How it is shown.

  /** The patterns of keys as rules, separated by blanks. */
  public String keyRules() {
    return allKeys
        ? "~*"
        : keys.stream().map(KeyPattern::toString).collect(Collectors.joining(" "));
  }

  /** The patterns of channels as rules, separated by blanks. */
  public String channelRules() {
    return allChannels
        ? "&*"
        : channels.stream().map(each -> "&" + each.text()).collect(Collectors.joining(" "));
  }

  /** All rules as ACL LIST shows them. */
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    parts.add(keyRules());
    parts.add(allChannels ? "" : "resetchannels");
    parts.add(channelRules());
    parts.add(commands.toString());
    parts.removeIf(String::isEmpty);
    return String.join(" ", parts);
  }
}
