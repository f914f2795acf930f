package dev.rondo.server.session;

import dev.rondo.server.acl.Account;

/** A client's user, and whether the client has logged in. */
public final class Access {
  private final Account defaultAccount;
  private volatile Account account;
  private volatile boolean authenticated;
  private boolean checkedElsewhere;

  Access(Account account) {
    this.defaultAccount = account;
    this.account = account;
    this.authenticated = account.needsNoPassword();
  }

  /**
   * Whether the client has logged in, or connected while no password was needed. For what it may
   * run, see {@link #mustAuthenticate}.
   */
  public boolean authenticated() {
    return authenticated;
  }

  /** Whether the client is limited to commands that need no authentication. */
  public boolean mustAuthenticate() {
    return !authenticated && !defaultAccount.needsNoPassword();
  }

  /** Records that the client has logged in as the given user. */
  public void logIn(Account as) {
    account = as;
    authenticated = true;
  }

  /** The client's user, with its permissions. */
  public Account account() {
    return account;
  }

  /** The name of the client's user. */
  public String user() {
    return account.name();
  }

  /** Whether another node has already checked the user's permissions for the client's commands. */
  public boolean isCheckedElsewhere() {
    return checkedElsewhere;
  }

  /** To be called for the session of another node's client. */
  public void checkedElsewhere() {
    checkedElsewhere = true;
  }

  void reset() {
    account = defaultAccount;
    authenticated = defaultAccount.needsNoPassword();
  }
}
