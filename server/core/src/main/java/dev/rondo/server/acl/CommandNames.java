package dev.rondo.server.acl;

/** The command names that rules may use; provided by the command table. */
@FunctionalInterface
public interface CommandNames {
  /** What a name in lower case stands for. */
  enum Kind {
    UNKNOWN,
    /** A command without subcommands. */
    COMMAND,
    /** A command that only groups subcommands. */
    CONTAINER,
    /** {@code container|subcommand}. */
    SUBCOMMAND
  }

  /**
   * Accepts every name. For rules that another node has checked: it may know commands that this one
   * does not.
   */
  CommandNames ANY = _ -> Kind.COMMAND;

  Kind kind(String name);
}
