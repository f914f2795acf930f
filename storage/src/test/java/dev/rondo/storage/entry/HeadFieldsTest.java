package dev.rondo.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Changes of the fields in a row's head, without its body. */
class HeadFieldsTest {
  private static final long ID = 7;
  private static final long ACTOR = 10;

  private Entry whole =
      entry(
          MapElements.of(put("data", "x".repeat(1500)).put(bytes("user"), value("ada")), dot(1)),
          1);
  private Body body = new Body(ID, false, Patch.NONE);
  private int writes = 1;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] value(String text) {
    return HashFields.encode(bytes(text));
  }

  private static ElementEdits put(String field, String text) {
    return new ElementEdits().put(bytes(field), value(text));
  }

  private static Dot dot(int write) {
    return new Dot(ACTOR, write, 100 + write);
  }

  private static Entry entry(Elements fields, int write) {
    return new Entry(DataType.HASH, RowVersion.EMPTY.advance(ACTOR, write), 1000, 7, 5, fields);
  }

  private static byte[] head(Entry entry, Body body) {
    return HeadCodec.encode(new StoredRow(entry, 900, body));
  }

  private Entry version() {
    return EntryCodec.decodeVersion(ByteCursor.wrap(head(whole, body))).entry();
  }

  private Body after(Entry before, Entry after) {
    Body next =
        body.after(
            Objects.requireNonNull(EntryDelta.between(before, after)),
            before.elements().weightBytes(),
            after.elements().weightBytes());
    return next == null ? new Body(body.id() + 1, false, Patch.NONE) : next;
  }

  /** Makes a change in both ways; returns whether the head was enough. */
  private boolean change(ElementEdits edits) {
    writes++;
    Entry next = entry(((MapElements) whole.elements()).edit(edits, dot(writes)), writes);
    EntryDelta delta = Objects.requireNonNull(EntryDelta.between(whole, next));
    Entry version = version();
    Entry merged = HeadFields.afterMerge(version, delta);
    Body nextBody = after(whole, next);
    if (merged != null) {
      assertThat(head(merged, after(version, merged))).isEqualTo(head(next, nextBody));
      assertThat(
              EntryDeltaCodec.encode(Objects.requireNonNull(EntryDelta.between(version, merged))))
          .isEqualTo(EntryDeltaCodec.encode(delta));
    }
    Entry view = HeadFields.view(version, List.copyOf(delta.changed().keySet()));
    Elements written = view == null ? null : HeadFields.edit(version, view, edits, dot(writes));
    assertThat(written == null ? null : entry(written, writes)).isEqualTo(merged);
    whole = next;
    body = nextBody;
    return merged != null;
  }

  @Test
  void fieldThatChangesAgainNeedsNoBody() {
    assertThat(change(put("seen", "1"))).isFalse();
    assertThat(change(put("seen", "22"))).isTrue();
    assertThat(change(put("user", "bob"))).isFalse();
    assertThat(change(put("seen", "3"))).isTrue();
  }

  @Test
  void removalsExpiriesAndLongValuesNeedTheBody() {
    var _ = change(put("seen", "1"));

    assertThat(change(new ElementEdits().put(bytes("seen"), HashFields.encode(bytes("1"), 500))))
        .isFalse();
    assertThat(change(new ElementEdits().remove(bytes("seen")))).isFalse();
    assertThat(change(put("seen", "1"))).isFalse();
    assertThat(change(put("seen", "1".repeat(600)))).isFalse();
  }

  @Test
  void concurrentWriteNeedsTheBody() {
    var _ = change(put("seen", "1"));
    Entry theirs = entry(((MapElements) whole.elements()).edit(put("seen", "2"), dot(9)), 9);
    EntryDelta delta = Objects.requireNonNull(EntryDelta.between(whole, theirs));

    assertThat(change(put("seen", "3"))).isTrue();
    assertThat(HeadFields.afterMerge(version(), delta)).isNull();
  }

  @Test
  void randomChangesGiveTheSameHeadInBothWays() {
    RandomGenerator random = new SplittableRandom(1);
    int inHead = 0;
    for (int i = 0; i < 2000; i++) {
      inHead += change(put("f" + random.nextInt(4), "v".repeat(random.nextInt(150)))) ? 1 : 0;
    }
    assertThat(inHead).isBetween(100, 1999);
  }
}
