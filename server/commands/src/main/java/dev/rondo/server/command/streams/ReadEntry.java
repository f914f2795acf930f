package dev.rondo.server.command.streams;

import dev.rondo.resp.ReplyWriter;
import java.util.List;

/**
 * An entry that XREAD or XREADGROUP returns.
 *
 * @param idleMillis for how long it was pending before CLAIM took it over; otherwise 0
 * @param deliveries how often it was delivered before CLAIM took it over; otherwise 0
 */
record ReadEntry(StreamEntry entry, long idleMillis, long deliveries) {
  /** Entries that were not claimed. */
  static List<ReadEntry> of(List<StreamEntry> entries) {
    return entries.stream().map(entry -> new ReadEntry(entry, 0, 0)).toList();
  }

  /** Writes the entry; with CLAIM, its idle time and deliveries follow the fields. */
  void write(boolean withHistory, ReplyWriter out) {
    out.array(withHistory ? 4 : 2);
    entry.writeParts(out);
    if (withHistory) {
      out.integer(idleMillis);
      out.integer(deliveries);
    }
  }
}
