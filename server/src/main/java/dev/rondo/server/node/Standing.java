package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.health.Facts;
import dev.rondo.server.health.Layout;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's place among the others, for the doctor. Thread-safe. */
interface Standing {
  /**
   * Where a node stands, by its own view.
   *
   * @param address where this node accepts clients, if it is alone
   */
  Layout layout(Supplier<String> address);

  /** Whether it has all its data. */
  boolean isCaughtUp();

  List<Facts.Hints> hints();

  Facts.@Nullable Repair repair();

  Facts.@Nullable Move move();

  Facts.@Nullable Recovery recovery();

  Facts.@Nullable OpenTransaction openTransaction();

  /** Sends a topic and its arguments to another node, which answers with JSON. */
  void ask(NodeId node, List<String> words, Completion<String> done);

  /** The standing of a node without a cluster. */
  record Alone(NodeId self) implements Standing {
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
