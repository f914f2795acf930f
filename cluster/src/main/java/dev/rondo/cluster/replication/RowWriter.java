package dev.rondo.cluster.replication;

import dev.rondo.storage.key.Key;
import java.util.function.Consumer;

/** Writes rows to the copies of other nodes and of this one. Each write has one result. */
public interface RowWriter {

  /** Merges an entry into a copy. */
  void write(Destination to, Key key, EncodedEntry entry, Consumer<Written> result);

  /** Merges this node's present copy into that of another node. */
  void writeOwn(Destination to, Key key, Consumer<Written> result);
}
