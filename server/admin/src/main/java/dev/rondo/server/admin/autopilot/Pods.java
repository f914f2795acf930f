package dev.rondo.server.admin.autopilot;

import java.io.IOException;

/**
 * The StatefulSet in which the nodes run. Its pods are numbered from 0, and the highest are removed
 * first.
 */
public interface Pods {
  /** Kubernetes rejects the account: it was deleted, its token has expired, or it lacks a right. */
  final class DeniedException extends IOException {
    private static final long serialVersionUID = 1L;

    DeniedException(String message) {
      super(message);
    }
  }

  /** How many pods it should have; 0 if it is being deleted. */
  int wanted() throws IOException;

  /** Changes that number; fails if it is not the expected one. */
  void scale(int expected, int wanted) throws IOException;

  /** The number of the pod with a name; -1 if that is none of these pods. */
  int numberOf(String name);
}
