package dev.rondo.storage.commit;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.log.Frame;
import dev.rondo.storage.log.Log;
import java.util.List;

/**
 * Writes batches to the log, each as one frame, after the bodies that it refers to. For one thread
 * at a time.
 */
public final class LogSink implements BatchSink {
  /** Frames of larger batches are written in parts. */
  private static final long MAX_FRAME_BYTES = 4 << 20;

  private final Log log;
  private final BodyLog bodies;
  private final Frame frame = new Frame();

  public LogSink(Log log, BodyLog bodies) {
    this.bodies = bodies;
    this.log = log;
  }

  @Override
  public void write(OpenBatch.Taken batch) {
    bodies.write();
    List<BatchOperation> operations = batch.operations();
    int from = 0;
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i) instanceof BatchOperation.EndOfFile end) {
        append(operations.subList(from, i), List.of(), batch.weightBytes());
        end.reached(log.roll());
        from = i + 1;
      }
    }
    append(operations.subList(from, operations.size()), batch.counts(), batch.weightBytes());
  }

  private void append(
      List<BatchOperation> operations, List<RowCounts.Of> counts, long weightBytes) {
    if (weightBytes > MAX_FRAME_BYTES && !operations.isEmpty()) {
      log.append(into -> encode(operations, counts, into));
      return;
    }
    frame.clear();
    encode(operations, counts, frame);
    if (!frame.isEmpty()) {
      log.append(frame);
    }
  }

  private static void encode(
      List<BatchOperation> operations, List<RowCounts.Of> counts, Frame into) {
    operations.forEach(operation -> LogCodec.encode(operation, into));
    counts.forEach(each -> LogCodec.encode(each, into));
  }

  @Override
  public void probe() {
    bodies.write();
    log.probe();
  }

  @Override
  public void sync() {
    // a frame must not count as forced before its bodies are
    long end = log.end();
    bodies.force();
    log.force(end);
  }
}
