package dev.rondo.server.admin.console;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.doctor.KeyText;
import dev.rondo.server.audit.AuditLog;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may see what: a browser gets no more than a client in its place would. Thread-safe.
 */
public final class ConsoleAccess {
  /** Another site can point a name of its own at this machine, but none of these. */
  private static final Pattern OWN_HOST =
      Pattern.compile("(?i)(localhost|[0-9]+(\\.[0-9]+){3}|\\[[0-9a-f:.]+\\])(:[0-9]+)?");

  private static final String LOGIN = "CONSOLE LOGIN";

  private final Config config;
  private final Users users;
  private final AccessLog log;
  private final AuditLog audit;
  private final CommandTable commands;
  private final Logins logins;

  /**
   * The state of a browser's login.
   *
   * @param user null while a login is needed
   * @param takesPassword false if a password would need TLS, which this connection has not
   * @param tlsPort where the console has TLS; 0 for nowhere
   * @param whyEnded null unless the browser has sent the token of a login that has ended
   */
  public record State(
      @Nullable String user,
      boolean isLoggedIn,
      boolean takesPassword,
      long tlsPort,
      @Nullable String whyEnded) {}

  /**
   * @param random makes tokens, so it must be secure
   */
  public ConsoleAccess(
      Config config,
      Users users,
      AccessLog log,
      AuditLog audit,
      CommandTable commands,
      InstantSource clock,
      RandomGenerator random) {
    this.config = config;
    this.users = users;
    this.log = log;
    this.audit = audit;
    this.commands = commands.withOwnNames();
    this.logins = new Logins(clock, random);
  }

  State state(ApiRequest request) {
    return new State(
        find(request).map(ConsoleAccess::nameOf).orElse(null),
        logins.find(request.token()).isPresent(),
        takesPassword(request),
        config.get(MonitoringSettings.CONSOLE_TLS_PORT),
        logins.whyEnded(request.token()));
  }

  private static String nameOf(Account account) {
    return KeyText.of(Bytes.of(account.name()));
  }

  /** The user of a request. */
  Account account(ApiRequest request) {
    return find(request)
        .orElseThrow(() ->
            new HttpError(
                HTTP_UNAUTHORIZED,
                Objects.requireNonNullElse(logins.whyEnded(request.token()), "Log in first.")));
  }

  /** An ended login does not become one of the default user, because its user would not notice. */
  private Optional<Account> find(ApiRequest request) {
    Optional<Account> found =
        request.token().isEmpty()
            ? Optional.of(users.defaultAccount()).filter(Account::needsNoPassword)
            : logins.find(request.token());
    return found.filter(account -> !account.needsNoPassword() || admitsWithoutPassword(request));
  }

  /**
   * Where protected mode or certificates keep other machines out, only a password lets them in.
   * Elsewhere the browser must use a known name: with a name of its own that points here, a foreign
   * site could read the pages (DNS rebinding).
   */
  private boolean admitsWithoutPassword(ApiRequest request) {
    boolean needCertificates =
        config.get(NetworkSettings.PORT) == 0
            && config.get(TlsSettings.PORT) != 0
            && config.get(TlsSettings.AUTH_CLIENTS) == TlsSettings.ClientCertificates.YES;
    boolean isProtected =
        config.get(NetworkSettings.PROTECTED_MODE) && users.defaultAccount().needsNoPassword();
    boolean isOwnHost = OWN_HOST.matcher(request.host()).matches();
    if (needCertificates || isProtected) {
      return isOwnHost && request.from().getAddress().isLoopbackAddress();
    }
    String name = request.host().replaceFirst(":[0-9]+$", "");
    return isOwnHost
        || config.get(MonitoringSettings.CONSOLE_HOSTS).stream().anyMatch(name::equalsIgnoreCase);
  }

  private boolean takesPassword(ApiRequest request) {
    return request.isEncrypted() || config.get(TlsSettings.PORT) == 0;
  }

  /** Checks the fields {@code user} and {@code password}, and returns the token of the login. */
  String logIn(ApiRequest request) {
    if (!takesPassword(request)) {
      throw new HttpError(
          HTTP_FORBIDDEN, "Clients use TLS, so the console accepts passwords only over TLS.");
    }
    byte[] name =
        (request.text("user").isEmpty() ? User.DEFAULT : request.text("user")).getBytes(UTF_8);
    // read first, so that a change during the check of the password ends the login
    long credentialChanges =
        Optional.ofNullable(users.find(Bytes.text(name)))
            .map(Account::credentialChanges)
            .orElse(0L);
    Account account = users.authenticate(name, request.text("password").getBytes(UTF_8));
    if (account == null) {
      logRefusal(Bytes.text(name), request);
      throw new HttpError(
          HTTP_UNAUTHORIZED, "The user or the password is wrong, or the user is disabled.");
    }
    if (account.needsNoPassword() && !admitsWithoutPassword(request)) {
      logRefusal(account.name(), request);
      throw new HttpError(
          HTTP_FORBIDDEN,
          "A user without a password can log in only at localhost, an IP address or a name in console-hosts, and in protected mode only from the node's machine. Set requirepass, or log in as a user with a password.");
    }
    audit.succeeded(account.name(), request.address(), LOGIN, List.of());
    return logins.begin(account, credentialChanges);
  }

  private void logRefusal(String user, ApiRequest request) {
    audit.loginRefused(user, request.address(), LOGIN);
    log.add(
        new AccessLog.Refusal(
            AccessLog.Reason.AUTH, AccessLog.Context.TOPLEVEL, "AUTH", user, request.toString()));
  }

  void logOut(ApiRequest request) {
    logins
        .find(request.token())
        .ifPresent(account ->
            audit.succeeded(account.name(), request.address(), "CONSOLE LOGOUT", List.of()));
    logins.end(request.token());
  }

  /**
   * The user of a request, who must be allowed to run the command that shows the same as a page.
   */
  Account mayRun(ApiRequest request, String... command) {
    Account account = account(request);
    byte[][] arguments = argumentsOf(command);
    CommandSpec spec = Objects.requireNonNull(commands.resolve(arguments));
    Denial denial = AccessControl.denial(account.user(), spec, arguments);
    if (denial != null) {
      throw new HttpError(
          HTTP_FORBIDDEN,
          denial.reason() == AccessLog.Reason.KEY
              ? mayNotRead(account)
              : "The user %s needs the permission +%s for this page."
                  .formatted(nameOf(account), spec.name()));
    }
    return account;
  }

  /** Whether a user may see who did something, as the events and ACL LOG show it. */
  boolean maySeeWho(Account account) {
    byte[][] arguments = argumentsOf("ACL", "LOG");
    CommandSpec spec = Objects.requireNonNull(commands.resolve(arguments));
    return AccessControl.denial(account.user(), spec, arguments) == null;
  }

  private static byte[][] argumentsOf(String... command) {
    return Stream.of(command).map(Bytes::of).toArray(byte[][]::new);
  }

  /** Refuses the request unless its user may read a key and its metadata. */
  void mayInspect(ApiRequest request, byte[] key) {
    Account account = mayRun(request, "ENTRY", Bytes.text(key));
    if (!account.mayRead(key)) {
      throw new HttpError(HTTP_FORBIDDEN, mayNotRead(account));
    }
    audit.succeeded(account.name(), request.address(), "CONSOLE KEY", List.of(Key.digest(key)));
  }

  private static String mayNotRead(Account account) {
    return "The user %s may not read this key.".formatted(nameOf(account));
  }

  /** The options that {@code rondo} needs besides this node's address, with placeholders. */
  List<String> commandOptions() {
    List<String> options = new ArrayList<>();
    if (config.get(NetworkSettings.PORT) == 0 && config.get(TlsSettings.PORT) != 0) {
      options.add("--tls");
    }
    Account usual = users.defaultAccount();
    if (!usual.user().enabled() || !usual.isUnrestricted()) {
      options.add("--user USER");
    }
    if (!users.protectsNothing()) {
      options.add("--password PASSWORD");
    }
    return options;
  }

  int databases() {
    return config.get(StorageSettings.DATABASES);
  }
}
