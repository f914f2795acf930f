package dev.rondo.server.tools.cli;

import dev.rondo.cluster.data.undo.UndoOutcome;
import dev.rondo.cluster.data.undo.UndoProgress;
import dev.rondo.cluster.data.undo.UndoScope;
import dev.rondo.server.json.JsonReader;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes an undo through all slots. The nodes move the data; this class has only the cursors. It
 * keeps one step in flight for each of several ranges of slots, so that all nodes work at once.
 */
final class UndoRun implements AutoCloseable {
  private static final int LANES = 8;
  private static final int LANE_SLOTS = Slots.COUNT / LANES;

  private final ServerAddress address;
  private final UndoScope scope;
  private final RetryPolicy retries;
  private final ProgressLine progress;
  private final List<Lane> lanes = IntStream.range(0, LANES).mapToObj(Lane::new).toList();
  private final Map<UndoOutcome, Long> counts = new EnumMap<>(UndoOutcome.class);

  UndoRun(ServerAddress address, UndoScope scope, RetryPolicy retries, ProgressLine progress) {
    this.address = address;
    this.scope = scope;
    this.retries = retries;
    this.progress = progress;
  }

  /** Returns when all keys have been handled. */
  void run() throws IOException {
    List<Lane> open = new ArrayList<>(lanes);
    while (!open.isEmpty()) {
      IOException failure = null;
      for (Lane lane : open) {
        try {
          lane.advance();
        } catch (IOException e) {
          lane.close();
          failure = e;
        }
        show();
      }
      open.removeIf(Lane::isDone);
      if (failure != null) {
        retries.afterFailure(failure);
      }
    }
  }

  /** How many keys had an outcome so far. */
  long count(UndoOutcome outcome) {
    return counts.getOrDefault(outcome, 0L);
  }

  /** How many keys were found. */
  long keys() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  private void show() {
    double fraction = (double) lanes.stream().mapToInt(Lane::slotsDone).sum() / Slots.COUNT;

    progress.show("restoring", fraction, "%,d keys".formatted(keys()), retries.stallReason());
  }

  @Override
  public void close() {
    lanes.forEach(Lane::close);
  }

  /** A range of slots with its own connection, which has a step in flight while it is open. */
  private final class Lane {
    private final int firstSlot;
    private long cursor;
    private @Nullable RedisConnection connection;

    Lane(int number) {
      this.firstSlot = number * LANE_SLOTS;
      this.cursor = ScanChunk.cursorAt(firstSlot, 0);
    }

    int slotsDone() {
      return ScanChunk.slotOf(cursor) - firstSlot;
    }

    boolean isDone() {
      return slotsDone() >= LANE_SLOTS;
    }

    /** Receives the result of the step in flight, and sends the next one. */
    void advance() throws IOException {
      RedisConnection current = connection;
      if (current == null) {
        current = RedisConnection.open(address);
        connection = current;
      } else {
        receive(current);
      }
      if (!isDone()) {
        send(current);
      }
    }

    private void send(RedisConnection to) throws IOException {
      List<String> words = new ArrayList<>(List.of("UNDOFLUSH", "STEP"));
      long lastSlot = firstSlot + LANE_SLOTS - 1L;
      for (long number :
          List.of(scope.since(), scope.until(), scope.databases(), cursor, lastSlot)) {
        words.add(Long.toString(number));
      }
      if (scope.isForced()) {
        words.add("FORCE");
      }
      to.send(words.toArray(String[]::new));
      to.flush();
    }

    private void receive(RedisConnection from) throws IOException {
      RedisValue reply = from.read();
      from.throwIfError(reply);
      UndoProgress step = JsonReader.read(reply.toString(), UndoProgress.class);
      cursor = step.nextCursor();
      for (UndoOutcome outcome : UndoOutcome.values()) {
        counts.merge(outcome, step.count(outcome), Long::sum);
      }
      retries.succeeded();
    }

    void close() {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }
  }
}
