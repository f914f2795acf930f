package dev.rondo.server.admin.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The logins of browsers on this node, by their tokens. A restart ends them. Thread-safe. */
final class Logins {
  private static final int MAX_LOGINS = 1024;
  private static final int TOKEN_BYTES = 32;
  private static final Duration LIFETIME = Duration.ofHours(12);

  /**
   * @param then the user at the time of the login
   */
  private record Login(Account account, User then, Instant ends) {}

  @GuardedBy("this")
  private final Map<String, Login> byToken = new LinkedHashMap<>();

  private final InstantSource clock;
  private final RandomGenerator random;

  Logins(InstantSource clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  /** Returns the token of a new login. The oldest one ends if there are too many. */
  synchronized String begin(Account account) {
    if (byToken.size() == MAX_LOGINS) {
      end(byToken.keySet().iterator().next());
    }
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    String token = HexFormat.of().formatHex(bytes);
    byToken.put(token, new Login(account, account.user(), clock.instant().plus(LIFETIME)));
    return token;
  }

  /** A login also ends when its user is deleted, disabled or given other passwords. */
  synchronized Optional<Account> find(String token) {
    Login login = byToken.get(token);
    if (login == null) {
      return Optional.empty();
    }
    User now = login.account().user();
    if (clock.instant().isAfter(login.ends())
        || !now.enabled()
        || now.noPassword() != login.then().noPassword()
        || !now.passwords().equals(login.then().passwords())) {
      end(token);
      return Optional.empty();
    }
    return Optional.of(login.account());
  }

  synchronized void end(String token) {
    byToken.remove(token);
  }
}
