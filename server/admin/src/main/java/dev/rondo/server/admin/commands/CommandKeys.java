package dev.rondo.server.admin.commands;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.table.KeyUse;
import java.util.Arrays;
import java.util.List;

/** COMMAND GETKEYS and COMMAND GETKEYSANDFLAGS: extract the keys from a full command. */
final class CommandKeys {
  private static final int COMMAND_AT = 2;

  private CommandKeys() {}

  static void keys(Invocation call) {
    Command command = described(call);
    List<KeyUse> uses = uses(command);
    call.reply(out -> {
      out.array(uses.size());
      uses.forEach(use -> out.bulk(command.arguments()[use.position()]));
    });
  }

  static void keysAndFlags(Invocation call) {
    Command command = described(call);
    List<KeyUse> uses = uses(command);
    call.reply(out -> {
      out.array(uses.size());
      for (KeyUse use : uses) {
        out.array(2);
        out.bulk(command.arguments()[use.position()]);
        CommandInfo.statuses(use.flags(), out);
      }
    });
  }

  private static Command described(Invocation call) {
    CommandTable table = call.context().table();
    return table.unwrapped(
        table.command(Arrays.copyOfRange(call.arguments(), COMMAND_AT, call.argumentCount())));
  }

  private static List<KeyUse> uses(Command described) {
    CommandSpec spec = described.spec();
    byte[][] command = described.arguments();
    if (!described.isKnown()) {
      throw CommandException.refusal("ERR Invalid command specified");
    }
    if (!spec.hasKeys()) {
      throw CommandException.refusal("ERR The command has no key arguments");
    }
    if (!spec.accepts(command.length)) {
      throw CommandException.refusal("ERR Invalid number of arguments specified for command");
    }
    List<KeyUse> uses = spec.keyUses(command);
    boolean isMiscounted = spec.keys().stream().anyMatch(keys -> keys.isMiscounted(command));
    if ((uses.isEmpty() || isMiscounted) && !spec.is(CommandFlag.NO_MANDATORY_KEYS)) {
      throw CommandException.refusal("ERR Invalid arguments specified for command");
    }
    return uses;
  }
}
