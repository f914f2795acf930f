package dev.rondo.server.audit;

import java.util.List;
import java.util.Locale;

/** Receives the events that a security review asks for. Thread-safe. */
public interface AuditLog {
  /** Records nothing. */
  AuditLog NONE = (_, _) -> {};

  /** The result of an action that has succeeded. */
  String OK = "OK";

  /** Each kind has its own files, so that a flood of one displaces no other. */
  enum Kind {
    ACTIONS,
    REFUSED_LOGINS,
    DENIED
  }

  /**
   * One event. A client's texts have one character for each byte.
   *
   * @param arguments without secrets and user data
   * @param result {@link #OK}, or the code of an error
   */
  record Event(String user, String address, String action, List<String> arguments, String result) {}

  void add(Kind kind, Event event);

  default void succeeded(String user, String address, String action, List<String> arguments) {
    add(Kind.ACTIONS, new Event(user, address, action, arguments, OK));
  }

  default void loginRefused(String user, String address, String action) {
    add(Kind.REFUSED_LOGINS, new Event(user, address, action, List.of(), "WRONGPASS"));
  }

  /** The action of a command: {@code ACL SETUSER} for {@code acl|setuser}. */
  static String actionOf(String command) {
    return command.toUpperCase(Locale.ROOT).replace('|', ' ');
  }
}
