package dev.rondo.server.command.access;

import dev.rondo.server.acl.AccessLog.Reason;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.table.CommandSpec;

/**
 * Why a user may not make a call.
 *
 * @param object what it may not use: the command, the key or the channel
 * @param code of the error reply
 * @param text of the error reply, without the name of a key or channel
 * @param explanation the same with that name, for ACL DRYRUN
 */
public record Denial(Reason reason, String object, String code, String text, String explanation) {
  static Denial ofCommand(String user, CommandSpec spec) {
    String text = "User %s has no permissions to run the '%s' command".formatted(user, spec.name());
    return new Denial(Reason.COMMAND, spec.name(), "NOPERM", text, text);
  }

  static Denial ofKey(String user, byte[] key) {
    return new Denial(
        Reason.KEY,
        Bytes.text(key),
        "NOPERM",
        "No permissions to access a key",
        "User %s has no permissions to access the '%s' key".formatted(user, Bytes.text(key)));
  }

  static Denial ofChannel(String user, byte[] channel) {
    return new Denial(
        Reason.CHANNEL,
        Bytes.text(channel),
        "NOPERM",
        "No permissions to access a channel",
        "User %s has no permissions to access the '%s' channel"
            .formatted(user, Bytes.text(channel)));
  }

  /** An option that would read keys which the call does not name. */
  static Denial ofOption(String option, CommandSpec spec) {
    String text = "%s option of SORT denied due to insufficient ACL permissions.".formatted(option);
    return new Denial(Reason.KEY, spec.name(), "ERR", text, text);
  }

  /** The whole error reply. */
  public String reply() {
    return code + " " + text;
  }

  /** The error reply to a script that made the call. */
  public String replyToScript() {
    return code.equals("ERR") ? reply() : "ERR ACL failure in script: " + text;
  }

  /** The reply inside EXEC: the call was allowed when it was queued. */
  public String replyInExec() {
    String why =
        switch (reason) {
          case COMMAND -> "no permission to execute the command or subcommand";
          case KEY -> "no permission to touch the specified keys";
          case CHANNEL -> "no permission to access one of the channels used as arguments";
          case AUTH, CERTIFICATE -> "no permission";
        };
    return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the"
        + " EXEC call. This command is no longer allowed for the following reason: "
        + why;
  }
}
