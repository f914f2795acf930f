package dev.rondo.server.simulation;

import java.util.ArrayList;
import java.util.List;

/** The witnesses of all connections, and the one whose command a node is handling. */
final class Witnesses {
  private final List<Witness> all = new ArrayList<>(List.of(Witness.NONE));
  private int current;

  /** Returns the number of a new connection, from 1 on. */
  int add(Witness witness) {
    all.add(witness);
    return all.size() - 1;
  }

  /** Runs a step of a connection's command; 0 for none. */
  void during(int connection, Runnable step) {
    int before = current;
    current = connection;
    step.run();
    current = before;
  }

  Witness current() {
    return all.get(current);
  }
}
