package dev.rondo.server.admin.doctor;

import dev.rondo.server.json.Json;

/**
 * The kinds of findings, the gravest first. {@code docs/operating/DOCTOR.md} has a section for
 * each.
 */
public enum Check {
  NO_QUORUM(Severity.CRITICAL),
  DISK_FULL(Severity.CRITICAL),
  WRITES_REFUSED(Severity.CRITICAL),
  MAXMEMORY_REACHED(Severity.CRITICAL),
  MIN_REPLICAS_UNMET(Severity.CRITICAL),
  REGION_UNREACHABLE(Severity.WARNING),
  NODE_DOWN(Severity.WARNING),
  NODE_SILENT(Severity.WARNING),
  NODE_RECOVERING(Severity.WARNING),
  NODE_CATCHING_UP(Severity.WARNING),
  NODE_SLOW(Severity.WARNING),
  NODE_WARMING_UP(Severity.WARNING),
  CLUSTER_PROVISIONAL(Severity.WARNING),
  FOREIGN_NODE(Severity.WARNING),
  HANDOVER_STUCK(Severity.WARNING),
  NO_SPARE_REPLICA(Severity.WARNING),
  TRANSACTION_OPEN(Severity.WARNING),
  TRANSACTION_IN_DOUBT(Severity.WARNING),
  RING_CHANGE_STUCK(Severity.WARNING),
  DISK_LOW(Severity.WARNING),
  MAXMEMORY_NEAR(Severity.WARNING),
  MAXCLIENTS_REACHED(Severity.WARNING),
  KUBERNETES_UNREACHABLE(Severity.WARNING),
  MEMORY_TOO_SMALL(Severity.WARNING),
  REGION_LAGS(Severity.WARNING),
  HINTS_PILE_UP(Severity.WARNING),
  JOB_STARVED(Severity.WARNING),
  REPAIR_OVERDUE(Severity.WARNING),
  CLOCK_OFFSET(Severity.WARNING),
  CERTIFICATE_EXPIRES(Severity.WARNING),
  SETTINGS_DIFFER(Severity.WARNING),
  USERS_DIFFER(Severity.WARNING),
  REGION_NEEDED(Severity.ADVICE),
  CLAIMED_TWICE(Severity.ADVICE),
  FLUSH_UNDOABLE(Severity.ADVICE),

  PREVIOUS_SECRET_VALID(Severity.ADVICE),
  BOOTSTRAP_WITHOUT_QUORUM(Severity.ADVICE),
  CREDENTIALS_OUTDATED(Severity.ADVICE),
  BACKUP_MISSING(Severity.ADVICE),
  BACKUP_OLD(Severity.ADVICE),
  BACKUP_UNENCRYPTED(Severity.ADVICE),
  OLDER_VERSION(Severity.ADVICE),
  LEVELS_CROSS_REGIONS(Severity.ADVICE),
  DATABASES_HIDDEN(Severity.ADVICE),
  CPUS_UNUSED(Severity.ADVICE),
  SCRIPT_OVER_SLOTS(Severity.ADVICE),
  COMMANDS_FORWARDED(Severity.ADVICE),
  DIRECT_PORT_UNUSED(Severity.ADVICE),
  REPLICAS_TOGETHER(Severity.ADVICE),
  NODE_NAME_MISSING(Severity.ADVICE),
  DATA_NOT_PERSISTENT(Severity.ADVICE),
  BACKUP_ON_DATA_DISK(Severity.ADVICE),
  PASSWORD_MISSING(Severity.ADVICE),
  USERS_UNRESTRICTED(Severity.ADVICE),
  SECRET_ON_COMMAND_LINE(Severity.ADVICE),
  BUS_UNENCRYPTED(Severity.ADVICE),
  MEMORY_OVERCOMMITTED(Severity.ADVICE),
  OPEN_FILES_LOW(Severity.ADVICE),
  METRICS_OFF(Severity.ADVICE);

  private final Severity severity;

  Check(Severity severity) {
    this.severity = severity;
  }

  public Severity severity() {
    return severity;
  }

  /** A finding of this kind. */
  Finding found(String text, String remedy, String command) {
    return new Finding(Json.name(this), severity, text, remedy, command);
  }
}
