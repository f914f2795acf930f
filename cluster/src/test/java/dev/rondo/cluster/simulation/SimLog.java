package dev.rondo.cluster.simulation;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.log.Log;
import dev.rondo.storage.log.LogFrame;
import dev.rondo.storage.log.LogReader;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A log in a list. A killed process keeps what was appended, a power loss what was forced. */
public final class SimLog implements Log, Log.Source {
  private final NavigableMap<Long, byte[]> framesByPosition = new TreeMap<>();
  private long end;
  private long forced;

  /** Another log with the same frames. */
  public synchronized SimLog copy() {
    SimLog copy = new SimLog();
    copy.framesByPosition.putAll(framesByPosition);
    copy.end = end;
    return copy;
  }

  public synchronized void losePower() {
    framesByPosition.tailMap(forced).clear();
    end = forced;
  }

  @Override
  public synchronized Log open(LogReader.Receiver replay) {
    framesByPosition.forEach((position, frame) -> {
      if (position >= forced && !replay.isComplete(ByteCursor.wrap(frame))) {
        throw new AssertionError("a frame was written before its bodies");
      }
      replay.frame(ByteCursor.wrap(frame));
    });
    force(end());
    return this;
  }

  @Override
  public synchronized void append(LogFrame frame) {
    byte[] contents = frame.contents();
    framesByPosition.put(end, contents);
    end += contents.length;
  }

  @Override
  public synchronized void append(Consumer<LogFrame> contents) {
    LogFrame frame = new LogFrame();
    frame.clear();
    contents.accept(frame);
    append(frame);
  }

  @Override
  public void probe() {
    // appending never fails
  }

  @Override
  public synchronized long roll() {
    return end;
  }

  @Override
  public synchronized void force(long position) {
    forced = Math.max(forced, position);
  }

  @Override
  public synchronized long forcedUpTo() {
    return forced;
  }

  @Override
  public synchronized long end() {
    return end;
  }

  @Override
  public synchronized void removeBefore(long position) {
    framesByPosition.headMap(position).clear();
  }

  @Override
  public void close() {
    // the list is the disk
  }
}
