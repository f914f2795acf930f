package dev.rondo.server.acl;

import java.util.Set;

/**
 * Commands and categories of Redis 8.8 and Valkey 9.1 that Rondo does not have. Rules may name
 * them, so that the ACL files of those servers can be read. Other unknown names stay errors: a
 * misspelt {@code -flushall} must not leave the command allowed.
 */
final class ForeignNames {
  private static final Set<String> COMMANDS =
      words(
          """
          arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen
          armget armset arnext arop arring arscan arseek arset client|capa client|import-source
          clusterscan cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations
          cluster|migrateslots cluster|migration cluster|syncslots commandlog commandlog|get
          commandlog|help commandlog|len commandlog|reset hotkeys hotkeys|get hotkeys|help
          hotkeys|reset hotkeys|start hotkeys|stop module|load module|loadex module|unload pfdebug
          pfselftest psync replconf script|show sync trimslots vadd vcard vdim vemb vgetattr vinfo
          vismember vlinks vrandmember vrange vrem vsetattr vsim xcfgset xidmprecord xnack
          """);

  /** What precedes the dot in the commands of the modules that come with Redis. */
  private static final Set<String> MODULES =
      words("bf cf cms ft _ft json search tdigest timeseries topk ts");

  private static final Set<String> CATEGORIES =
      words("array bloom cms cuckoo json search tdigest timeseries topk");

  private ForeignNames() {}

  private static Set<String> words(String text) {
    return Set.copyOf(Rules.words(text));
  }

  /** Whether a name in lower case is such a command or {@code container|subcommand}. */
  static boolean isCommand(String name) {
    int dot = name.indexOf('.');
    return dot < 0
        ? COMMANDS.contains(name)
        : MODULES.contains(name.substring(0, dot)) && !Text.hasBlanks(name);
  }

  /** Whether a name in lower case, without its {@code @}, is such a category. */
  static boolean isCategory(String name) {
    return CATEGORIES.contains(name);
  }
}
