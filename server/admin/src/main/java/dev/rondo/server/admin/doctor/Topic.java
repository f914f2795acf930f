package dev.rondo.server.admin.doctor;

/** What a node can be asked about itself; see {@code server/DOCTOR.md}. */
public enum Topic {
  FACTS,
  HISTORY,
  KEYS,
  CENSUS,
  SLOW,
  CLIENTS,
  KEY
}
