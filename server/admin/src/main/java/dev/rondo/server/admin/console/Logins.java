package dev.rondo.server.admin.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.acl.Account;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The logins of browsers on this node, by their tokens. A restart ends them. Thread-safe. */
final class Logins {
  private static final int MAX_LOGINS = 1024;
  private static final int TOKEN_BYTES = 32;
  private static final Duration LIFETIME = Duration.ofHours(12);

  /**
   * @param credentialChanges those of the account at the time of the login
   * @param whyEnded null while it is valid
   */
  private record Login(
      Account account, long credentialChanges, Instant ends, @Nullable String whyEnded) {
    Login ended(String reason) {
      return new Login(account, credentialChanges, ends, reason);
    }
  }

  @GuardedBy("this")
  private final Map<String, Login> byToken = new LinkedHashMap<>();

  private final InstantSource clock;
  private final RandomGenerator random;

  Logins(InstantSource clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  /**
   * Returns the token of a new login. The oldest one ends if there are too many.
   *
   * @param credentialChanges those of the account before its password was checked
   */
  synchronized String begin(Account account, long credentialChanges) {
    if (byToken.size() == MAX_LOGINS) {
      end(byToken.keySet().iterator().next());
    }
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    String token = HexFormat.of().formatHex(bytes);
    byToken.put(token, new Login(account, credentialChanges, clock.instant().plus(LIFETIME), null));
    return token;
  }

  /** The user of a valid login. */
  synchronized Optional<Account> find(String token) {
    return whyEnded(token) == null
        ? Optional.ofNullable(byToken.get(token)).map(Login::account)
        : Optional.empty();
  }

  /** Explains to the user why a token is not valid; null if it is valid or empty. */
  synchronized @Nullable String whyEnded(String token) {
    if (token.isEmpty()) {
      return null;
    }
    Login login = byToken.computeIfPresent(token, (_, known) -> checked(known));
    return login == null
        ? "This node does not know your login. It may have restarted, or a proxy may have chosen another node."
        : login.whyEnded();
  }

  /** The end is stored, so that a clock that is set back revives no login. */
  private Login checked(Login login) {
    if (login.whyEnded() != null) {
      return login;
    } else if (login.account().credentialChanges() != login.credentialChanges()) {
      return login.ended(
          "Your login has ended, because its user was disabled, deleted or given another password.");
    } else if (!clock.instant().isBefore(login.ends())) {
      return login.ended("Your login has expired after %d hours.".formatted(LIFETIME.toHours()));
    }
    return login;
  }

  synchronized void end(String token) {
    byToken.remove(token);
  }
}
