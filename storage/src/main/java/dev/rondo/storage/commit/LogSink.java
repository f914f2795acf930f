package dev.rondo.storage.commit;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.log.Log;
import dev.rondo.storage.log.LogFrame;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes batches to the log, each as one frame, after the bodies that it refers to. For one thread
 * at a time.
 */
public final class LogSink implements BatchSink {
  /** The frame of a batch that is larger than this is written in parts. */
  private static final long MAX_FRAME_BYTES = 4 << 20;

  private final Log log;
  private final BodyLog bodies;
  private final LogFrame frame = new LogFrame();

  public LogSink(Log log, BodyLog bodies) {
    this.bodies = bodies;
    this.log = log;
  }

  @Override
  public void write(OpenBatch.Taken batch) {
    bodies.write();
    Records records = batch.records();
    int from = 0;
    for (int part = 0; part < records.parts(); part++) {
      if (records.endOf(part) instanceof BatchOperation.EndOfFile end) {
        append(batch, from, part + 1, List.of());
        end.reached(log.roll());
        from = part + 1;
      }
    }
    append(batch, from, records.parts(), batch.counts());
  }

  private void append(OpenBatch.Taken batch, int from, int to, List<RowCounts.Of> counts) {
    Consumer<LogFrame> contents =
        into -> {
          batch.records().encode(from, to, into);
          counts.forEach(each -> LogCodec.encode(each, into));
        };
    if (batch.weightBytes() > MAX_FRAME_BYTES && from < to) {
      log.append(contents);
      return;
    }
    frame.clear();
    contents.accept(frame);
    if (!frame.isEmpty()) {
      log.append(frame);
    }
  }

  @Override
  public void probe() {
    bodies.write();
    log.probe();
  }

  @Override
  public void sync() {
    // a frame must not count as fsynced before its bodies are
    long end = log.end();
    bodies.force();
    log.force(end);
  }
}
