package dev.rondo.server.acl;

import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.server.metadata.Stamp;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores each change of a user as a {@link UserVersion}, and keeps the user's item equal to the
 * merge of its versions. Guarded by the lock of {@link Users}.
 */
final class UserVersions {
  /** The rules of a change that replaces or deletes a whole user. */
  static final List<String> RESET = List.of("reset");

  /** In {@link Item#user}, marks an item that was computed from versions. */
  private static final String DERIVED = "versions";

  private final Metadata metadata;
  private final BiFunction<String, String, User> decoder;

  /**
   * What the node's users include. A change has not seen what has arrived but is not in effect yet.
   */
  private Items applied = Items.EMPTY;

  /**
   * @param decoder makes a user from its name and rules
   */
  UserVersions(Metadata metadata, BiFunction<String, String, User> decoder) {
    this.metadata = metadata;
    this.decoder = decoder;
  }

  /** Records a change of this node; the rules are null for a deletion. */
  void put(String name, @Nullable String rules, Set<String> revoked) {
    Stamp stamp = metadata.nextStamp(Namespace.USERS, name);
    Items change =
        version(name, stamp, decode(applied, name), revoked, rules)
            .merge(derived(name, stamp, rules));
    applied = applied.merge(change);
    metadata.add(change);
  }

  /**
   * Merges the versions that have arrived, and returns the items of all users. The caller must put
   * them into effect.
   *
   * @param credentialsChanged receives the name of each user whose credentials another node changed
   */
  Map<String, Item> merged(Consumer<String> credentialsChanged) {
    Items now = metadata.items();
    Items changes = Items.EMPTY;
    for (Map.Entry<String, Item> user : now.in(Namespace.USERS).entrySet()) {
      String name = user.getKey();
      boolean isKnown =
          user.getValue().equals(applied.in(Namespace.USERS).get(name))
              && now.versionsOf(name).equals(applied.versionsOf(name));
      if (!isKnown && !now.versionsOf(name).isEmpty()) {
        changes = changes.merge(corrections(now, name, user.getValue()));
        if (!credentialChanges(now, name).equals(credentialChanges(applied, name))) {
          credentialsChanged.accept(name);
        }
      }
    }
    metadata.add(changes);
    applied = now.merge(changes);
    return applied.in(Namespace.USERS);
  }

  /** When each node last changed the credentials of a user. */
  private static Map<String, Long> credentialChanges(Items items, String name) {
    return decode(items, name).stream()
        .filter(version -> version.revoked().containsKey(UserVersion.LOGINS))
        .collect(
            Collectors.toMap(
                UserVersion::node, version -> version.revoked().get(UserVersion.LOGINS)));
  }

  private Items corrections(Items all, String name, Item item) {
    Items added = Items.EMPTY;
    String text = item.text();
    if (item.user() == null) { // stored without a version, as release 0.2.0 did
      Set<String> everything =
          UserVersion.subjects(
              Stream.empty(), RESET, text == null ? null : decoder.apply(name, text));
      added = version(name, item.stamp(), List.of(), everything, text);
    }
    String rules =
        UserVersion.merge(decode(all.merge(added), name), each -> decoder.apply(name, each));
    return Objects.equals(rules, text)
        ? added
        : added.merge(derived(name, new Stamp(item.time() + 1, item.node()), rules));
  }

  private static Items derived(String name, Stamp stamp, @Nullable String rules) {
    return Items.EMPTY.merge(
        Namespace.USERS, Map.of(name, new Item(stamp.time(), stamp.node(), rules, DERIVED)));
  }

  private static Items version(
      String name,
      Stamp stamp,
      List<UserVersion> known,
      Set<String> revoked,
      @Nullable String rules) {
    String node = HexFormat.of().toHexDigits(stamp.node());
    String text = Json.of(UserVersion.after(known, node, stamp.time(), revoked, rules));
    return Items.EMPTY.merge(
        Namespace.USER_VERSIONS, Map.of(name + " " + node, Item.of(stamp, text)));
  }

  private static List<UserVersion> decode(Items items, String name) {
    return items.versionsOf(name).values().stream()
        .map(item -> JsonReader.read(String.valueOf(item.text()), UserVersion.class))
        .toList();
  }
}
