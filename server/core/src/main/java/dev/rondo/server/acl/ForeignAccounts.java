package dev.rondo.server.acl;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users of other nodes' clients, for which scripts run here. Their permissions come with each
 * request, so this node need not know the user. Thread-safe.
 */
public final class ForeignAccounts {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignAccounts.class);
  private static final int MAX_REMEMBERED = 1000;

  private final Map<String, Account> read = new ConcurrentHashMap<>();

  /** A user as it is sent to another node: the name and the permissions, without passwords. */
  public static String textOf(Account account) {
    return account.name() + " " + account.user().permissions();
  }

  /** The user that {@link #textOf} describes. */
  public Account of(String text) {
    if (read.size() >= MAX_REMEMBERED) {
      read.clear();
    }
    return read.computeIfAbsent(text, ForeignAccounts::read);
  }

  private static Account read(String text) {
    List<String> words = Rules.words(text);
    User nothing = User.created(words.getFirst(), false);
    try {
      List<String> rules = words.subList(1, words.size());
      return new Account(UserEditor.edit(nothing, rules, CommandNames.ANY, false));
    } catch (RuleException e) {
      LOG.error("scripts of user {} may do nothing here: unknown rule {}", nothing, e.rule());
      return new Account(nothing);
    }
  }
}
