package dev.rondo.server.tools.migration;

/** What a migration does with selected keys that only the target has. */
public enum ExtraKeys {
  /** The target must be empty, unless an interrupted copy is resumed. */
  REFUSE(""),
  /** The keys stay: an import merges the source into the target. */
  KEEP(" --replace"),
  /** The keys stay, and are a problem: after a rollback they are sessions that have ended. */
  COUNT(" --replace"),
  /** The keys are deleted. */
  DELETE(" --mirror");

  private final String option;

  ExtraKeys(String option) {
    this.option = option;
  }

  /** Whether they stay in the target. */
  public boolean areKept() {
    return this == KEEP || this == COUNT;
  }

  /** As an option of the command, after a space. */
  String option() {
    return option;
  }
}
