package dev.rondo.server.admin.commands;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** CONFIG SHARE, UNSHARE and SHARED: Rondo's own subcommands for the settings of all nodes. */
public final class ConfigSharing {
  /**
   * The settings of all nodes. A change completes when it is on the disk, and the live nodes have
   * it.
   */
  public interface Cluster {
    /** Throws a {@link ConfigException} if this node refuses a change. */
    void share(List<Config.Change> changes, Completion<Done> done);

    /** Completes with the number of those that were shared. */
    void unshare(List<String> names, Completion<Long> done);

    Map<String, String> shared();
  }

  private final Cluster cluster;

  public ConfigSharing(Cluster cluster) {
    this.cluster = cluster;
  }

  /** The subcommands of CONFIG. */
  public CommandSpec[] rows() {
    return new CommandSpec[] {
      of("share", -4, this::share)
          .secrets(ConfigCommands::secrets)
          .summary("Permanently changes settings on all nodes."),
      of("shared", 2, this::shared).summary("Shows the settings of all nodes."),
      of("unshare", -3, this::unshare)
          .summary("Lets each node return to its own values of settings.")
    };
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    return CommandSpec.named("config|" + name, arity, CommandGroup.RONDO, handler)
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NOSCRIPT,
            CommandFlag.NO_MULTI,
            CommandFlag.LOADING,
            CommandFlag.STALE);
  }

  private void share(Invocation call) {
    requirePermission(call, "set");
    try {
      cluster.share(ConfigCommands.changes(call), Completions.of(_ -> call.replyOk(), call::fail));
    } catch (ConfigException e) {
      throw ConfigCommands.refusal(e);
    }
  }

  private void unshare(Invocation call) {
    requirePermission(call, "set");
    cluster.unshare(
        ConfigCommands.names(call),
        Completions.of(count -> call.reply(out -> out.integer(count)), call::fail));
  }

  private void shared(Invocation call) {
    requirePermission(call, "get");
    ConfigCommands.reply(call, cluster.shared());
  }

  /** Rules for Redis, such as {@code +@all -config|set}, do not know these subcommands. */
  static void requirePermission(Invocation call, String subcommand) {
    byte[][] command = {Bytes.of("config"), Bytes.of(subcommand)};
    Account account = call.session().access().account();
    CommandSpec spec =
        Objects.requireNonNull(call.context().table().withOwnNames().resolve(command));
    if (AccessControl.denial(account.user(), spec, command) != null) {
      throw CommandException.refusal(
          "NOPERM User %s has no permissions to run the '%s' command"
              .formatted(account.name(), spec.name()));
    }
  }
}
