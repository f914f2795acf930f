package dev.rondo.server.admin.doctor;

/** How urgent a finding is. */
public enum Severity {
  /** Requests fail. */
  CRITICAL,
  /** Requests may fail or become slow, unless an operator acts. */
  WARNING,
  /** Changes neither the status nor whether a node may stop. */
  ADVICE
}
