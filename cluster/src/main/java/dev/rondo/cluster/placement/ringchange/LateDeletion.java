package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import org.jspecify.annotations.Nullable;

/**
 * Applies a deletion that another cluster acknowledged earlier. Contents that were written after it
 * stay. A new TTL is no such write, and a session that was only touched loses its older fields, so
 * a logout is not undone by requests that followed it.
 *
 * @param hybridTime of the deletion
 */
record LateDeletion(long hybridTime) implements Update<Done> {
  @Override
  public Change<Done> apply(@Nullable Entry current, long nowMillis) {
    if (current == null) {
      return Change.keep(Done.DONE);
    }
    if (current.elements().latestHybridTime() < hybridTime) {
      return Change.delete(Done.DONE);
    }
    ElementEdits older = new ElementEdits();
    // the elements of the other collections depend on each other
    if ((current.type() == DataType.HASH || current.type() == DataType.SET)
        && current.shownElements() instanceof MapElements elements) {
      for (int i = 0; i < elements.size(); i++) {
        if (elements.element(i).latestHybridTime() < hybridTime) {
          older.remove(elements.key(i));
        }
      }
    }
    return Change.edit(Done.DONE, current.type(), older);
  }
}
