package dev.rondo.cluster.network.peer;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The state of a scope whose coordinators hold leases. */
public abstract class LeasedState implements ClusterState {
  private volatile SlotLeases leases = SlotLeases.NONE;
  private volatile BooleanSupplier recovering = () -> false;

  protected LeasedState() {}

  /** Sets the leases. They are set after construction, because they depend on this object. */
  public final void leases(SlotLeases slotLeases) {
    leases = slotLeases;
  }

  /** Sets the test for whether this node is recovering, so that its copies do not count. */
  public final void isRecovering(BooleanSupplier isRecovering) {
    this.recovering = isRecovering;
  }

  @Override
  public final boolean isRecovering() {
    return recovering.getAsBoolean();
  }

  /**
   * Returns the slot's leaseholder if it is known, live and suits the level, and otherwise the
   * preferred replica.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public final @Nullable NodeId writeCoordinator(int slot, Level level) {
    ClusterState scope = scopeOf(level);
    if (scope != this) {
      return scope.writeCoordinator(slot, level);
    }
    NodeId leaseholder = leases.leaseholder(slot);
    boolean isOfLevel =
        leaseholder != null && isLive(leaseholder) && (!level.isLocal() || isNear(leaseholder));
    return isOfLevel ? leaseholder : ClusterState.super.writeCoordinator(slot, level);
  }

  /**
   * Returns this node for an up-to-date slot without reading the clock, because the read checks the
   * lease itself.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public final @Nullable NodeId readCoordinator(int slot, Level level) {
    ClusterState scope = scopeOf(level);
    if (scope != this) {
      return scope.readCoordinator(slot, level);
    }
    return leases.isUpToDate(slot) && isAnsweredByLeaseholder(level, replicas(slot))
        ? self()
        : ClusterState.super.readCoordinator(slot, level);
  }
}
