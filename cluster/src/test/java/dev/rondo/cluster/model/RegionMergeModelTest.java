package dev.rondo.cluster.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.replica.Versions;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.GenerationRules;
import dev.rondo.storage.Effort;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.version.Format10Notes;
import dev.rondo.storage.version.GenerationNotes;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All short histories of a session's hash in two regions, with the product's writes, merges and
 * deltas.
 */
final class RegionMergeModelTest {
  private static final long TTL_MILLIS = 1000;

  /** The field that only the login writes. */
  private static final String USER = "user";

  private enum Step {
    RENEW,
    UPDATE,
    DELETE,
    WRITE_BACK,
    RECEIVE
  }

  /** Which notes the writes keep. In an upgrade, only the login has those of format 10. */
  enum Form {
    HISTORY,
    FORMAT_10,
    UPGRADE
  }

  private record Sent(int to, Entry row, @Nullable EntryDelta delta) {}

  private static final class World {
    final GenerationRules rules;
    final boolean isFinal;
    final Entry[] rows = new Entry[2];
    final List<Sent> inFlight = new ArrayList<>();
    String history = "";
    long nowMillis = 1_000_000;
    long termMillis = nowMillis;
    long renewedUntilMillis = nowMillis + TTL_MILLIS;
    boolean writesFormat10;
    boolean wasDeleted;
    boolean wasCreated;
    boolean wasUpdated;
    long createdMillis;
    boolean isCreatedSinceDeletion;

    World(boolean isFinal) {
      this(isFinal, Form.HISTORY);
    }

    World(boolean isFinal, Form form) {
      this.isFinal = isFinal;
      rules = new GenerationRules();
      rules.applyWhile(() -> true);
      writesFormat10 = form != Form.HISTORY;
      rules.finalDeletionOf(_ -> isFinal);
      write(
          0,
          Change.putCollection(
              true, DataType.HASH, fields(USER, "cart", "seen"), nowMillis + TTL_MILLIS));
      rows[1] = inFlight.removeFirst().row();
      writesFormat10 = form == Form.FORMAT_10;
    }

    World(World before, String step) {
      isFinal = before.isFinal;
      rules = before.rules;
      writesFormat10 = before.writesFormat10;
      System.arraycopy(before.rows, 0, rows, 0, 2);
      inFlight.addAll(before.inFlight);
      history = before.history + step + "; ";
      nowMillis = before.nowMillis + 1;
      termMillis = step.equals("failover") ? nowMillis : before.termMillis;
      renewedUntilMillis = before.renewedUntilMillis;
      wasDeleted = before.wasDeleted;
      wasCreated = before.wasCreated;
      wasUpdated = before.wasUpdated;
      createdMillis = before.createdMillis;
      isCreatedSinceDeletion = before.isCreatedSinceDeletion;
    }

    World after(Step step, int region) {
      World next = new World(this, step + " in " + region);
      assertThat(next.take(step, region)).isTrue();
      return next;
    }

    /** Returns whether the step is possible. */
    boolean take(Step step, int region) {
      boolean isLive = rows[region].isLive(nowMillis);
      if (step == Step.RENEW && hasUser(rows[region])) {
        renewedUntilMillis = nowMillis + TTL_MILLIS;
      }
      wasDeleted |= step == Step.DELETE;
      wasCreated |= step == Step.UPDATE && !isLive;
      wasUpdated |= step == Step.UPDATE && isLive;
      createdMillis = step == Step.UPDATE && !isLive ? nowMillis : createdMillis;
      isCreatedSinceDeletion =
          step != Step.DELETE && (isCreatedSinceDeletion || (step == Step.UPDATE && !isLive));
      return switch (step) {
        case RENEW -> isLive && write(region, Change.expire(true, nowMillis + TTL_MILLIS));
        case UPDATE -> write(region, Change.edit(true, DataType.HASH, fields("seen")));
        case DELETE -> (isLive || rows[region].hasLapsed()) && write(region, Change.delete(true));
        case WRITE_BACK -> write(region, Change.keep(true));
        case RECEIVE -> receive(region);
      };
    }

    boolean write(int region, Change<Boolean> change) {
      Entry before = rows[region];
      rows[region] =
          Versions.write(
                  before,
                  (_, _) -> change,
                  LeaseActors.ofRegion(region + 1),
                  termMillis,
                  ClockPruning.DEFAULT,
                  rules,
                  nowMillis)
              .written();
      if (writesFormat10) {
        rows[region] =
            inFormat10(before, rows[region], change.effect(), LeaseActors.ofRegion(region + 1));
      }
      return inFlight.add(
          new Sent(
              1 - region,
              rows[region],
              before == null ? null : EntryDelta.between(before, rows[region])));
    }

    /** A written row with the notes that earlier releases stored in place of a history. */
    Entry inFormat10(@Nullable Entry stored, Entry written, Change.Effect effect, long actor) {
      GenerationNotes notes = Entry.versionOf(stored).generations();
      boolean isLive = stored != null && stored.isLive(nowMillis);
      boolean isWriteBack = effect instanceof Change.Keep;
      boolean creates = !isLive && !written.isTombstone() && !isWriteBack;
      if (effect instanceof Change.Delete) {
        notes = Format10Notes.withDeleted(notes, stored == null ? 0 : stored.createdMillis());
      } else if (stored != null && !isLive && !isWriteBack) {
        notes = Format10Notes.withLapsed(notes, stored.createdMillis());
      }
      if (stored == null || !isWriteBack) {
        boolean isFirm = creates || (isLive && effect instanceof Change.Edit && !isFinal);
        VectorClock firm =
            isFirm ? written.version().clock() : Entry.versionOf(stored).history().firm();
        notes = Format10Notes.withFirmWrite(notes, actor, firm.counterOf(actor));
      }
      return new Entry(
          written.type(),
          written.version().with(notes),
          written.expireAtMillis(),
          creates ? written.version().latest() : written.expiryHybridTime(),
          creates ? notes.next(nowMillis) : written.createdMillis(),
          written.elements());
    }

    boolean receive(int region) {
      Sent sent = inFlight.stream().filter(each -> each.to() == region).findFirst().orElse(null);
      if (sent == null) {
        return false;
      }
      Entry stored = rows[region];
      Entry merged = stored.merge(sent.row());
      if (sent.delta() != null && sent.delta().fits(stored)) {
        assertThat(sent.delta().mergeInto(stored).version())
            .as(history + "a delta")
            .isEqualTo(merged.version());
      }
      assertThat(sent.row().merge(stored).version())
          .as(history + "the other way")
          .isEqualTo(merged.version());
      store(region, merged);
      return inFlight.remove(sent);
    }

    void store(int region, Entry row) {
      rows[region] = row.isExpired(nowMillis) ? asRead(row.asTombstone()) : row;
    }

    World later() {
      World later = new World(this, "wait");
      later.nowMillis += TTL_MILLIS * 6 / 10;
      later.store(0, rows[0]);
      later.store(1, rows[1]);
      return later;
    }

    /** The writes in flight arrive in their order, or only the last rows do, as hints. */
    void checkHeal(boolean isFinal) {
      boolean isActive = !wasDeleted && nowMillis < renewedUntilMillis;
      World streamed = new World(this, "heal");
      while (!streamed.inFlight.isEmpty()) {
        streamed.receive(streamed.inFlight.getFirst().to());
      }
      Entry exchanged = streamed.rows[0].merge(streamed.rows[1]);
      assertThat(exchanged.version())
          .as(history)
          .isEqualTo(streamed.rows[1].merge(streamed.rows[0]).version());
      List<Entry> results = List.of(streamed.rows[0], streamed.rows[1], rows[0].merge(rows[1]));
      for (int i = 0; i < results.size(); i++) {
        Entry row = results.get(i);
        boolean isStreamed = i < streamed.rows.length;
        if (isActive || wasDeleted) {
          assertThat(hasUser(row)).as(history + "the login").isEqualTo(isActive);
        }
        if (isFinal && wasDeleted && !wasCreated) {
          assertThat(row.isLive(nowMillis)).as(history + "a logout").isFalse();
        }
        if (isCreatedSinceDeletion && !history.contains("RENEW")) {
          // a new key takes the TTL of a concurrent one that is live, and of no other
          boolean joinsLiveKey =
              createdMillis <= renewedUntilMillis && (!wasDeleted || (wasUpdated && !isFinal));
          // the other region sends a contested row back if it expires before a deletion arrives
          boolean returns =
              isStreamed
                  && joinsLiveKey
                  && row.version().isContested()
                  && exchanged.isLive(nowMillis);
          assertThat(
                  row.isLive(nowMillis)
                      || returns
                      || (joinsLiveKey && row.expireAtMillis() == renewedUntilMillis))
              .as(history + "a new key")
              .isTrue();
        }
      }
    }

    boolean hasUser(Entry row) {
      return row.isLive(nowMillis) && ((MapElements) row.elements()).contains(USER.getBytes(UTF_8));
    }
  }

  private static ElementEdits fields(String... names) {
    ElementEdits edits = new ElementEdits();
    for (String name : names) {
      edits.put(name.getBytes(UTF_8), HashFields.encode(new byte[1]));
    }
    return edits;
  }

  private static void search(World world, int steps, boolean isFinal) {
    world.checkHeal(isFinal);
    if (steps == 0) {
      return;
    }
    search(world.later(), steps - 1, isFinal);
    for (int region = 0; region < 2; region++) {
      for (Step step : Step.values()) {
        World next = new World(world, step + " in " + region);
        if (next.take(step, region)) {
          search(next, steps - 1, isFinal);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, HISTORY",
    "false, HISTORY",
    "true, FORMAT_10",
    "false, FORMAT_10",
    "true, UPGRADE"
  })
  void renewedSessionsStayAndDeletedOnesNeverReturn(boolean isFinal, Form form) {
    search(new World(isFinal, form).later(), Effort.of(4, 5), isFinal);
    search(new World(isFinal, form), Effort.of(4, 5), isFinal);
  }

  /** A region has answered that the key is missing before the login arrives there. */
  private static World afterAMiss() {
    World world = new World(true);
    world.rows[1] = null;
    world.write(1, Change.keep(true));
    world.inFlight.add(new Sent(1, world.rows[0], null));
    world.receive(1);
    return world;
  }

  @Test
  void writeBackOfAMissingRowUndoesNoLogout() {
    World world = afterAMiss();
    search(world, Effort.of(3, 4), true);
  }

  @Test
  void writeBackOfAMissingRowMakesNoDeletionOfAnExpiry() {
    World world = afterAMiss();
    world = world.later();
    world.take(Step.RENEW, 1);
    search(world.later(), 2, true);
  }

  @Test
  void unseenDeletionOfAnEarlierGenerationUndoesNoLogout() {
    World world =
        new World(true)
            .after(Step.DELETE, 0)
            .after(Step.DELETE, 1)
            .after(Step.UPDATE, 0)
            .after(Step.RECEIVE, 1)
            .after(Step.RECEIVE, 1)
            .after(Step.UPDATE, 1)
            .after(Step.DELETE, 0);
    assertThat(world.rows[0].merge(world.rows[1]).isTombstone()).isTrue();
  }

  @Test
  void creationSurvivesAlthoughAFailedWriteBackHasYielded() {
    World world = new World(true);
    Entry first = world.rows[0];
    world.rows[1] = null;
    world.write(1, Change.keep(true));
    Entry third = first.merge(world.rows[1]);
    world = new World(world, "failover");
    world.rows[1] = null;
    world.write(1, Change.putCollection(true, DataType.HASH, fields(USER), Entry.NO_EXPIRY));
    world = world.after(Step.DELETE, 0);
    assertThat(world.hasUser(third.merge(world.rows[1]).merge(world.rows[0]))).isTrue();
  }

  @Test
  void failedWriteThatAnotherRegionHasReadRemovesNothing() {
    World world = new World(false);
    Entry chosen = world.rows[0];
    world.take(Step.DELETE, 0);
    world.receive(1);
    world.take(Step.WRITE_BACK, 1);

    World next = new World(world, "failover");
    next.rows[0] = chosen;
    next.take(Step.RENEW, 0);

    assertThat(next.hasUser(next.rows[0].merge(next.rows[1]))).isTrue();
  }

  /** The first region's last write has failed, and its successor writes an earlier row back. */
  private static World failedOver(World world, Entry chosen) {
    World next = new World(world, "failover");
    next.rows[0] = chosen;
    next.take(Step.WRITE_BACK, 0);
    return next;
  }

  @Test
  void failedWriteThatBothRegionsHaveMergedUndoesNoLogout() {
    World world = new World(true);
    Entry chosen = world.rows[0];
    world.rules.finalDeletionOf(_ -> false);
    world =
        failedOver(world.after(Step.UPDATE, 0).after(Step.RECEIVE, 1).after(Step.RENEW, 1), chosen);
    world.rules.finalDeletionOf(_ -> true);
    world =
        world
            .after(Step.RECEIVE, 0)
            .after(Step.RECEIVE, 1)
            .after(Step.DELETE, 1)
            .after(Step.UPDATE, 0);
    assertThat(world.rows[0].merge(world.rows[1]).isTombstone()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void fieldThatAFailedWriteHasReplacedOutlastsFailovers(int failovers) {
    World world = new World(false);
    Entry chosen = world.rows[0];
    world = world.after(Step.UPDATE, 0).after(Step.RECEIVE, 1).after(Step.RENEW, 1);
    for (int i = 0; i < failovers; i++) {
      world = failedOver(world, chosen).after(Step.RENEW, 0);
      chosen = world.rows[0];
    }
    MapElements merged = (MapElements) world.rows[0].merge(world.rows[1]).elements();
    assertThat(merged.contains("seen".getBytes(UTF_8))).isTrue();
  }

  @Test
  void timeOfCreationThatIsAheadEndsNoKey() {
    World world = new World(false);
    Entry row = world.rows[0];
    Arrays.fill(
        world.rows,
        new Entry(
            row.type(),
            row.version(),
            row.expireAtMillis(),
            row.expiryHybridTime(),
            row.createdMillis() + 7_200_000,
            row.elements()));
    world = world.after(Step.RENEW, 0).after(Step.UPDATE, 1);
    assertThat(world.hasUser(world.rows[0].merge(world.rows[1]))).isTrue();
  }

  /** A tombstone as read repair stores it: from a reply with only the version. */
  private static Entry asRead(Entry tombstone) {
    return EntryCodec.decodeVersion(ByteCursor.wrap(EntryCodec.encodeVersion(tombstone))).entry();
  }
}
