package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingCodec;
import dev.rondo.storage.Done;
import dev.rondo.storage.store.Retention;
import dev.rondo.storage.store.Store;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rings that were in use at the retained flushes, and have been replaced since. They show which
 * nodes have the flushed rows. {@code cluster/UNDO.md} specifies the file. Thread-safe.
 */
public final class FlushRings {
  private static final Logger LOG = LoggerFactory.getLogger(FlushRings.class);
  private static final int VERSION = 1;
  private static final int MAX_RINGS = 256;

  private final Store store;
  private final StateFile file;
  private volatile List<Ring> rings;

  public FlushRings(Store store, StateFile file) {
    this.store = store;
    this.file = file;
    byte[] saved = file.load();
    this.rings = saved == null ? List.of() : decode(saved);
  }

  List<Ring> all() {
    return rings;
  }

  /** A ring has been replaced; called by one thread at a time. */
  public void replaced(Ring former) {
    List<Long> needed =
        store.flushedRows().retention().coverage().stream().map(Retention.Coverage::epoch).toList();
    List<Ring> kept =
        Stream.concat(rings.stream(), Stream.of(former))
            .filter(ring ->
                needed.contains(ring.epoch()) && ring.identity().isSameCluster(former.identity()))
            .toList();
    if (!kept.equals(rings)) {
      rings = kept;
      store.execute(
          this::save,
          Completions.of(_ -> {}, cause -> LOG.warn("the ring of a flush cannot be saved", cause)));
    }
  }

  private synchronized Done save() {
    file.save(encode(rings));
    return Done.DONE;
  }

  static byte[] encode(List<Ring> rings) {
    FieldWriter out = new FieldWriter().u8(VERSION);
    return out.list(rings, ring -> out.bytes(RingCodec.encode(ring))).done();
  }

  static List<Ring> decode(byte[] saved) {
    try {
      FieldReader in = new FieldReader(saved);
      in.expectVersion(VERSION);
      return in.list(1, MAX_RINGS, () -> RingCodec.decode(in.bytes(saved.length)));
    } catch (IllegalArgumentException e) {
      LOG.warn("the file FLUSH_RINGS is corrupt, so an undo may need --force: {}", e.getMessage());
      return List.of();
    }
  }
}
