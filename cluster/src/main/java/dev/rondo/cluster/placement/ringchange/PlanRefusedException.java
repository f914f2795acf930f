package dev.rondo.cluster.placement.ringchange;

/**
 * A plan to change the ring cannot be started or cancelled; the message gives the reason for an
 * operator. Nothing was done.
 */
public final class PlanRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public PlanRefusedException(String message) {
    super(message);
  }
}
