package dev.rondo.examples.social.day;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The loss of a data centre. A write at LOCAL_QUORUM is acknowledged before the other data centre
 * has it, so the last ones may be lost. They are counted apart: logins, and posts that no page
 * shows afterwards.
 */
final class Loss {
  private static final long LAST_MILLIS = 1_000;

  /** So long it may take to kill all processes of the data centre. */
  private static final long KILL_MILLIS = 200;

  private final Queue<Long> logins = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> posts = new ConcurrentHashMap<>();
  private final AtomicInteger lostLogins = new AtomicInteger();
  private volatile long atMillis = Long.MAX_VALUE;
  private volatile long latePosts;

  void loggedIn(long millis) {
    logins.add(millis);
  }

  void posted(String text) {
    if (atMillis == Long.MAX_VALUE || isLate(System.currentTimeMillis())) {
      posts.put(text, System.currentTimeMillis());
    }
  }

  /** Records that the data centre is being lost. */
  void happens() {
    atMillis = System.currentTimeMillis();
  }

  private boolean isLate(long millis) {
    return millis >= atMillis - LAST_MILLIS && millis <= atMillis + KILL_MILLIS;
  }

  /** Whether a session may be gone because its login was one of the last writes. */
  boolean explains(long loginMillis) {
    if (isLate(loginMillis)) {
      lostLogins.incrementAndGet();
      return true;
    }
    return false;
  }

  /** Notes which posts a page shows after the loss. */
  void read(String page) {
    if (System.currentTimeMillis() - KILL_MILLIS <= atMillis) {
      return;
    }
    if (latePosts == 0) {
      posts.values().removeIf(millis -> !isLate(millis));
      latePosts = posts.size();
    }
    posts.keySet().removeIf(page::contains);
  }

  /** One line for the report. */
  @Override
  public String toString() {
    return "The lost data centre had acknowledged %d logins and %d posts in its last second; %d and %d of them are lost."
        .formatted(
            logins.stream().filter(this::isLate).count(),
            latePosts,
            lostLogins.get(),
            posts.size());
  }
}
