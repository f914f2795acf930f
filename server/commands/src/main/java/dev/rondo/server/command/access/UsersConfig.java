package dev.rondo.server.command.access;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.CommandNames;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.Sharing;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.UserFile;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.session.Sessions;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Loads the ACL users from the settings or from the ACL file. */
public final class UsersConfig {
  /** Settings are Unicode text, but user names and rules have one character per byte. */
  private static final Charset BYTES = StandardCharsets.ISO_8859_1;

  private static final String NEEDS_SECRET =
      "restart all nodes with the same cluster-secret before you restrict the user default";

  /** The other nodes, which have the same users. */
  public interface Others {
    /** Shares changes of users. */
    Sharing users();

    /** Combines the cluster's users with those from files. */
    void restoreUsers();
  }

  private final Config config;
  private final Users users;
  private final @Nullable UserFile file;
  private final AccessLog log;

  public UsersConfig(Config config, InstantSource clock) {
    this.config = config;
    this.users =
        new Users(
            () -> config.get(NetworkSettings.REQUIREPASS),
            () -> config.get(NetworkSettings.ACL_PUBSUB_DEFAULT).equals("allchannels"));
    Path path = ProcessSettings.file(config, NetworkSettings.ACLFILE);
    this.file = path == null ? null : new UserFile(path, users);
    this.log = new AccessLog(clock, () -> config.get(NetworkSettings.ACLLOG_MAX_LEN));
  }

  /**
   * Whether the user {@code default} needs a password, or lacks any right.
   *
   * @param storedRules those that the cluster has for it; null for none
   * @throws ConfigException when the users cannot be read
   */
  public static boolean restrictsDefault(Config config, @Nullable String storedRules) {
    UsersConfig trial = new UsersConfig(config, InstantSource.system());
    trial.read(CommandNames.ANY);
    if (!trial.users.protectsNothing() || storedRules == null) {
      return !trial.users.protectsNothing();
    }
    try {
      trial.users.load(List.of(User.DEFAULT + " " + storedRules), CommandNames.ANY);
    } catch (RuleException unknownRule) {
      return true; // a user with an unknown rule may do nothing
    }
    return !trial.users.protectsNothing();
  }

  public Users users() {
    return users;
  }

  /** The file that {@code aclfile} names; null for none. */
  public @Nullable UserFile file() {
    return file;
  }

  public AccessLog log() {
    return log;
  }

  /**
   * Reads the users, and applies each change to their clients from then on.
   *
   * @throws ConfigException when the users cannot be read
   */
  public void start(CommandTable table, Sessions sessions, Others others) {
    read(table.namesForRules());
    if (file == null) {
      config.onRewrite(
          NetworkSettings.USER, () -> users.configLines().stream().map(UsersConfig::text).toList());
      config.afterRewrite(this::rewritten);
    }
    others.restoreUsers();
    if (ClusterSettings.isBusOpen(config)) {
      keepDefaultOpen();
    }
    users.listener(new LostAccess(sessions, table));
    if (!ClusterSettings.isCluster(
        config)) { // in a cluster it changes all nodes, once CONFIG SET has succeeded
      config.onChange(NetworkSettings.REQUIREPASS, _ -> users.passwordRequired());
    }
  }

  /** A password would protect nothing, because the cluster bus admits every local program. */
  private void keepDefaultOpen() {
    users.keepDefaultOpen(NEEDS_SECRET);
    config.onChange(
        NetworkSettings.REQUIREPASS,
        password -> {
          if (!password.isEmpty()) {
            throw ConfigException.rejected(NetworkSettings.REQUIREPASS.name(), NEEDS_SECRET);
          }
        });
  }

  /**
   * Reads the users from the config file or from the ACL file.
   *
   * @throws ConfigException when they cannot be read
   */
  private void read(CommandNames names) {
    List<String> lines = config.get(NetworkSettings.USER);
    if (file == null) {
      try {
        users.load(lines.stream().map(UsersConfig::bytes).toList(), names);
      } catch (RuleException e) {
        throw ConfigException.unusable(
            NetworkSettings.USER, text("'%s': %s".formatted(e.rule(), e.reason())));
      }
      return;
    }
    if (!lines.isEmpty()) {
      throw ConfigException.unusable(
          NetworkSettings.USER, "there is an aclfile as well: define all users in one of them");
    }
    try {
      file.load(names);
    } catch (UserFile.UnusableException e) {
      throw ConfigException.unusable(NetworkSettings.ACLFILE, text(e.reason()));
    }
  }

  private void rewritten() {
    List<String> lines = config.get(NetworkSettings.USER);
    try {
      users.saved(users.parse(lines.stream().map(UsersConfig::bytes).toList(), CommandNames.ANY));
    } catch (RuleException e) {
      throw new IllegalStateException("CONFIG REWRITE wrote an invalid rule", e);
    }
  }

  private static String bytes(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), BYTES);
  }

  private static String text(String bytes) {
    return new String(bytes.getBytes(BYTES), StandardCharsets.UTF_8);
  }
}
