package dev.rondo.server.admin.status;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.region.RegionLag;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a node knows about the cluster and its own part in it, for the doctor. Thread-safe. */
public interface ClusterView {
  /**
   * The nodes and their slots.
   *
   * @param address where this node accepts clients, if it is alone
   */
  Layout layout(Supplier<String> address);

  /** Whether it has all its data. */
  boolean isCaughtUp();

  List<Facts.Hints> hints();

  Facts.@Nullable Leases leases();

  /** Whether it is warming up while another node can serve its clients. */
  boolean isCold();

  /** How far this node's region is behind each other one. */
  default List<RegionLag> lags() {
    return List.of();
  }

  Facts.@Nullable Repair repair();

  Facts.@Nullable Move move();

  Facts.@Nullable Recovery recovery();

  Facts.@Nullable OpenTransaction openTransaction();

  default Facts.@Nullable Doubts doubts() {
    return null;
  }

  /** Sends a topic and its arguments to another node, which answers with JSON. */
  void ask(NodeId node, List<String> words, Completion<String> done);

  /** The view of a node without a cluster. */
  record Alone(NodeId self) implements ClusterView {
    @Override
    public Layout layout(Supplier<String> address) {
      return Layout.single(self, address.get());
    }

    @Override
    public boolean isCaughtUp() {
      return true;
    }

    @Override
    public List<Facts.Hints> hints() {
      return List.of();
    }

    @Override
    public Facts.@Nullable Leases leases() {
      return null;
    }

    @Override
    public boolean isCold() {
      return false;
    }

    @Override
    public Facts.@Nullable Repair repair() {
      return null;
    }

    @Override
    public Facts.@Nullable Move move() {
      return null;
    }

    @Override
    public Facts.@Nullable Recovery recovery() {
      return null;
    }

    @Override
    public Facts.@Nullable OpenTransaction openTransaction() {
      return null;
    }

    @Override
    public void ask(NodeId node, List<String> words, Completion<String> done) {
      throw new IllegalArgumentException("there is no node " + node);
    }
  }
}
