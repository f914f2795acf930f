package dev.rondo.server.session;

import dev.rondo.cluster.Level;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * A client's last write, for WAIT.
 *
 * @param keys the write's keys; only the first ones when there are very many
 * @param level how many replicas had to acknowledge the write before it was answered
 */
public record LastWrite(List<Key> keys, Level level) {
  /** No write yet. */
  public static final LastWrite NONE = new LastWrite(List.of(), Level.Named.ONE);

  private static final int MAX_KEYS = 1_000;
  private static final int MAX_KEY_BYTES = 64 << 10;

  /** Records a write. At most 1,000 keys and 64 KB of keys are kept, but at least one key. */
  public static LastWrite of(List<Key> written, Level level) {
    if (written.size() == 1) {
      return new LastWrite(List.copyOf(written), level);
    }
    List<Key> kept = new ArrayList<>(1);
    int bytes = 0;
    for (Key key : written) {
      bytes += key.bytes().length;
      if (!kept.isEmpty() && (kept.size() == MAX_KEYS || bytes > MAX_KEY_BYTES)) {
        break;
      }
      kept.add(key);
    }
    return new LastWrite(List.copyOf(kept), level);
  }
}
