package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.Map;

/** Undoes the flushes of a node without a cluster. */
public final class SingleUndo implements FlushUndo {
  private final Replica local;
  private final UndoStep.Target target;
  private final UndoStep.Sources sources;

  /**
   * @param databases how many there are
   */
  public SingleUndo(Replica local, int databases) {
    NodeId self = new NodeId(local.store().actor());
    LocalCopy own = new LocalCopy(local.store(), databases, () -> 0, List::of);
    this.local = local;
    this.target = new UndoStep.Target(local, own, local.keyspace(), Runnable::run);
    this.sources = new UndoStep.Sources(List.of(self), Map.of(self, own));
  }

  @Override
  public void list(Completion<List<RetainedFlush>> done) {
    done.success(RetainedFlush.ofCluster(List.of(RetainedFlush.in(local.store())), 1));
  }

  @Override
  public void step(UndoScope scope, long cursor, int lastSlot, Completion<UndoProgress> done) {
    new UndoStep(target, sources, scope, done).start(cursor, lastSlot);
  }
}
