package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.upgrade.Feature;

/** The state of a cluster that is ready and upgraded, and in which no slot moves. */
public interface SettledCluster extends ClusterState {
  @Override
  default boolean isReady() {
    return true;
  }

  @Override
  default boolean isRecovering() {
    return false;
  }

  @Override
  default boolean has(Feature feature) {
    return true;
  }

  @Override
  default boolean decides(int region) {
    return true;
  }

  @Override
  default boolean isProvisional() {
    return false;
  }

  @Override
  default Placement placement(int slot) {
    return Placement.of(replicas(slot));
  }

  @Override
  default boolean isSwitching() {
    return false;
  }

  @Override
  default boolean isSwitching(int slot) {
    return false;
  }

  @Override
  default boolean isNewReplica(int slot) {
    return false;
  }

  @Override
  default boolean isBeingCleared(int slot) {
    return false;
  }

  @Override
  default boolean wasLiveRecently(NodeId node) {
    return false;
  }

  @Override
  default boolean accepts(NodeId node, int slot) {
    return true;
  }

  @Override
  default boolean isLagging(NodeId node) {
    return !isCaughtUp(node);
  }

  @Override
  default boolean isCongested(NodeId node) {
    return false;
  }

  @Override
  default boolean missedEpochJump(long epoch) {
    return false;
  }

  @Override
  default boolean refusesWrites(long epoch, int slot) {
    return false;
  }
}
