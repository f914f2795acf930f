package dev.rondo.server.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Applies rules to a user, one after the other (Redis command page ACL SETUSER). */
final class UserEditor {
  private static final String SYNTAX_ERROR = "Syntax error";
  private static final String UNKNOWN = "Unknown command or category name in ACL";
  private static final String BAD_HASH =
      "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
          + " characters";
  private static final String NO_SUCH_PASSWORD =
      "The password you are trying to remove from the user does not exist";
  private static final String FIRST_ARGUMENT_OF_SUBCOMMAND =
      "Allowing first-arg of a subcommand is not supported";
  private static final String SOME_DATABASES =
      "A user cannot be limited to some databases. Use key patterns instead";
  private static final String USELESS_KEYS =
      "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have"
          + " any effect. Try 'resetkeys' to start with an empty list of patterns";
  private static final String USELESS_CHANNELS =
      "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not"
          + " have any effect. Try 'resetchannels' to start with an empty list of channels";

  private final CommandNames names;
  private final boolean allChannels;
  private final String name;
  private boolean enabled;
  private boolean noPassword;
  private String payloadCheck;
  private final List<String> passwords;
  private final List<Selector> selectors;

  private UserEditor(User user, CommandNames names, boolean allChannels) {
    this.names = names;
    this.allChannels = allChannels;
    this.name = user.name();
    this.enabled = user.enabled();
    this.noPassword = user.noPassword();
    this.payloadCheck = user.payloadCheck();
    this.passwords = new ArrayList<>(user.passwords());
    this.selectors = new ArrayList<>(user.selectors());
  }

  /**
   * Returns a copy of a user with the rules applied.
   *
   * @param words a selector may be one word or several
   * @param allChannels whether new users may use all channels
   * @throws RuleException for the first rule that cannot be applied
   */
  static User edit(User user, List<String> words, CommandNames names, boolean allChannels)
      throws RuleException {
    UserEditor editor = new UserEditor(user, names, allChannels);
    for (String rule : Rules.joined(words)) {
      editor.apply(rule);
    }
    return new User(
        editor.name,
        editor.enabled,
        editor.noPassword,
        editor.payloadCheck,
        editor.passwords,
        editor.selectors);
  }

  private void apply(String rule) throws RuleException {
    switch (rule.toLowerCase(Locale.ROOT)) {
      case "" -> {}
      case "on" -> enabled = true;
      case "off" -> enabled = false;
      case "nopass" -> {
        noPassword = true;
        passwords.clear();
      }
      case "resetpass" -> {
        noPassword = false;
        passwords.clear();
      }
      case "sanitize-payload", "skip-sanitize-payload" ->
          payloadCheck = rule.toLowerCase(Locale.ROOT);
      case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
      case "reset" -> reset();
      default -> {
        switch (rule.charAt(0)) {
          case '>' -> addPassword(Passwords.hash(Text.bytes(rule.substring(1))));
          case '#' -> addPassword(hash(rule));
          case '<' -> removePassword(Passwords.hash(Text.bytes(rule.substring(1))), rule);
          case '!' -> removePassword(hash(rule), rule);
          case '(' -> selectors.add(selector(rule));
          default -> selectors.set(0, permit(selectors.getFirst(), rule, rule));
        }
      }
    }
  }

  private void reset() {
    enabled = false;
    noPassword = false;
    payloadCheck = "sanitize-payload";
    passwords.clear();
    selectors.clear();
    selectors.add(Selector.NOTHING.withAllChannels(allChannels));
  }

  private static String hash(String rule) throws RuleException {
    String hash = rule.substring(1);
    if (!Passwords.isHash(hash)) {
      throw new RuleException(rule, BAD_HASH);
    }
    return hash;
  }

  private void addPassword(String hash) {
    noPassword = false;
    if (!passwords.contains(hash)) {
      passwords.add(hash);
    }
  }

  private void removePassword(String hash, String rule) throws RuleException {
    if (!passwords.remove(hash)) {
      throw new RuleException(rule, NO_SUCH_PASSWORD);
    }
  }

  private Selector selector(String rule) throws RuleException {
    Selector selector = Selector.NOTHING.withAllChannels(allChannels);
    for (String word : Rules.words(rule.substring(1, rule.length() - 1))) {
      selector = word.isEmpty() ? selector : permit(selector, word, rule);
    }
    return selector;
  }

  /**
   * Permissions after a rule about commands, keys or channels.
   *
   * @param whole the rule that this one is part of, for the error
   */
  private Selector permit(Selector old, String rule, String whole) throws RuleException {
    String lower = rule.toLowerCase(Locale.ROOT);
    if (lower.equals("resetdbs") || lower.startsWith("db=")) {
      throw new RuleException(whole, SOME_DATABASES);
    }
    return switch (lower) {
      case "alldbs" -> old; // Valkey writes it for every user
      case "allkeys", "~*" -> old.withAllKeys(true);
      case "resetkeys" -> old.withAllKeys(false);
      case "allchannels", "&*" -> old.withAllChannels(true);
      case "resetchannels" -> old.withAllChannels(false);
      case "allcommands", "+@all" -> old.withCommands(CommandRules.ALL);
      case "nocommands", "-@all" -> old.withCommands(CommandRules.NONE);
      default ->
          switch (rule.charAt(0)) {
            case '~', '%' -> withKeys(old, rule, whole);
            case '&' -> withChannels(old, rule, whole);
            case '+', '-' -> {
              checkSubject(rule.substring(1), rule.charAt(0) == '+', whole);
              yield old.withCommands(old.commands().with(rule.charAt(0) == '+', rule.substring(1)));
            }
            default -> throw new RuleException(whole, SYNTAX_ERROR);
          };
    };
  }

  /** {@code ~pattern}, or {@code %R~pattern} with the letters of what is allowed. */
  private static Selector withKeys(Selector old, String rule, String whole) throws RuleException {
    if (old.allowsAllKeys()) {
      throw new RuleException(whole, USELESS_KEYS);
    }
    boolean read = rule.startsWith("~");
    boolean write = read;
    int at = 1;
    if (!read) {
      for (; at < rule.length() && rule.charAt(at) != '~'; at++) {
        switch (rule.charAt(at)) {
          case 'R', 'r' -> {
            require(!read, whole);
            read = true;
          }
          case 'W', 'w' -> {
            require(!write, whole);
            write = true;
          }
          default -> throw new RuleException(whole, SYNTAX_ERROR);
        }
      }
      at++;
    }
    String pattern = at < rule.length() ? rule.substring(at) : "";
    require((read || write) && !Text.hasBlanks(pattern), whole);
    return old.withKeys(pattern, read, write);
  }

  private static Selector withChannels(Selector old, String rule, String whole)
      throws RuleException {
    if (old.allowsAllChannels()) {
      throw new RuleException(whole, USELESS_CHANNELS);
    }
    require(!Text.hasBlanks(rule), whole);
    return old.withChannels(rule.substring(1));
  }

  private static void require(boolean isRight, String rule) throws RuleException {
    if (!isRight) {
      throw new RuleException(rule, SYNTAX_ERROR);
    }
  }

  /** Validates the command or category that a rule names. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void checkSubject(String subject, boolean allowed, String whole) throws RuleException {
    String lower = subject.toLowerCase(Locale.ROOT);
    if (lower.startsWith("@")) {
      String category = lower.substring(1);
      if (names != CommandNames.ANY
          && !Categories.ALL.contains(category)
          && !ForeignNames.isCategory(category)) {
        throw new RuleException(whole, UNKNOWN);
      }
      return;
    }
    if (names.kind(lower) != CommandNames.Kind.UNKNOWN || ForeignNames.isCommand(lower)) {
      return;
    }
    int bar = lower.lastIndexOf('|');
    CommandNames.Kind command =
        bar < 0 || !allowed ? CommandNames.Kind.UNKNOWN : names.kind(lower.substring(0, bar));
    if (command == CommandNames.Kind.SUBCOMMAND) {
      throw new RuleException(whole, FIRST_ARGUMENT_OF_SUBCOMMAND);
    }
    if (command != CommandNames.Kind.UNKNOWN && bar == lower.length() - 1) {
      throw new RuleException(whole, SYNTAX_ERROR);
    }
    if (command != CommandNames.Kind.COMMAND) {
      throw new RuleException(whole, UNKNOWN);
    }
  }
}
