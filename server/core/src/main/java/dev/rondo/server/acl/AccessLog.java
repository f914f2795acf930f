package dev.rondo.server.acl;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * The ACL LOG: denied commands and logins. Equal refusals within a minute are one entry that counts
 * them. Thread-safe.
 */
public final class AccessLog {
  /** What a refusal was about. */
  public enum Reason {
    COMMAND("command"),
    KEY("key"),
    CHANNEL("channel"),
    AUTH("auth"),
    /** A client whose certificate names no user. */
    CERTIFICATE("tls-cert");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    /** As ACL LOG shows it. */
    public String text() {
      return text;
    }
  }

  /** Where the refused command came from. */
  public enum Context {
    TOPLEVEL("toplevel"),
    MULTI("multi"),
    LUA("lua");

    private final String text;

    Context(String text) {
      this.text = text;
    }

    /** As ACL LOG shows it. */
    public String text() {
      return text;
    }
  }

  /**
   * A refusal.
   *
   * @param object the command, key or channel that was refused
   * @param userName the user that was refused, or wanted to log in
   * @param client as CLIENT INFO shows it
   */
  public record Refusal(
      Reason reason, Context context, String object, String userName, String client) {
    private boolean isLike(Refusal other) {
      return reason == other.reason
          && context == other.context
          && object.equals(other.object)
          && userName.equals(other.userName);
    }
  }

  /**
   * An entry of ACL LOG.
   *
   * @param refusal the latest of those that the entry counts
   * @param createdMillis when the first one was, in milliseconds since 1970
   * @param updatedMillis when the latest one was
   */
  public record Entry(
      long id, int count, Refusal refusal, long createdMillis, long updatedMillis) {}

  private static final int LOOK_BACK = 10;
  private static final long SAME_MILLIS = 60_000;

  private final InstantSource clock;
  private final IntSupplier maxLength;

  @GuardedBy("this")
  private final List<Entry> entries = new ArrayList<>();

  @GuardedBy("this")
  private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);

  @GuardedBy("this")
  private long nextId;

  /**
   * @param maxLength how many entries are kept
   */
  public AccessLog(InstantSource clock, IntSupplier maxLength) {
    this.clock = clock;
    this.maxLength = maxLength;
  }

  /** Records a refusal. */
  public synchronized void add(Refusal refusal) {
    counts.merge(refusal.reason(), 1L, Long::sum);
    long now = clock.millis();
    Entry entry = new Entry(nextId, 1, refusal, now, now);
    int equal = -1;
    for (int i = 0; i < Math.min(LOOK_BACK, entries.size()) && equal < 0; i++) {
      Entry old = entries.get(i);
      if (old.refusal().isLike(refusal) && now - old.updatedMillis() <= SAME_MILLIS) {
        equal = i;
        entry = new Entry(old.id(), old.count() + 1, refusal, old.createdMillis(), now);
      }
    }
    if (equal >= 0) {
      entries.remove(equal);
    } else {
      nextId++;
    }
    entries.add(0, entry);
    shorten();
  }

  @GuardedBy("this")
  private void shorten() {
    int most = Math.max(0, maxLength.getAsInt());
    if (entries.size() > most) {
      entries.subList(most, entries.size()).clear();
    }
  }

  /** The number of refusals of each kind, including those no longer in the log. */
  public synchronized Map<Reason, Long> counts() {
    return Map.copyOf(counts);
  }

  /** Up to {@code count} entries, newest first. */
  public synchronized List<Entry> latest(long count) {
    return List.copyOf(entries.subList(0, Math.clamp(count, 0, entries.size())));
  }

  /** Forgets all entries. */
  public synchronized void clear() {
    entries.clear();
  }
}
