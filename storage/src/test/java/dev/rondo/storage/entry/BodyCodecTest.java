package dev.rondo.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The bytes of heads, patches and bodies. */
class BodyCodecTest {
  private static final long ID = 0x100000002L;
  private static final String BODY =
      "8280808010" // id
          + "010500" // row version 1 of a hash
          + "01000000000000000a01" // clock
          + "0000000000000100" // latest time
          + "02"
          + "0161010001000200"
          + "31" // a = 1
          + "0162010001000200"
          + "32"; // b = 2

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static Entry hash(Elements before, ElementEdits edits, int write) {
    Dot dot = new Dot(10, write, 0xFF + write);
    Elements after =
        before instanceof MapElements map ? map.edit(edits, dot) : MapElements.of(edits, dot);
    return new Entry(DataType.HASH, RowVersion.EMPTY.advance(10, write), 1000, 7, 5, after);
  }

  private final Entry first =
      hash(
          Elements.NONE,
          new ElementEdits()
              .put(bytes("a"), HashFields.encode(bytes("1")))
              .put(bytes("b"), HashFields.encode(bytes("2"))),
          1);

  private final Entry second =
      hash(first.elements(), new ElementEdits().put(bytes("a"), HashFields.encode(bytes("3"))), 2);

  private StoredRow patched() {
    EntryDelta delta = Objects.requireNonNull(EntryDelta.between(first, second));
    return new StoredRow(second, 900, new Body(ID, false, Patch.NONE).after(delta, 400, 400));
  }

  private static byte[] head(StoredRow row) {
    return HeadCodec.encode(row);
  }

  @Test
  void bodyHasItsIdAndARowWithoutExpiry() {
    assertThat(hex(BodyCodec.encode(ID, first))).isEqualTo(BODY);
  }

  @Test
  void headHasTheVersionAndThePatch() {
    assertThat(hex(head(patched())))
        .isEqualTo(
            "05052a" // row version 5 of a hash that expires, set and indexed earlier
                + "8280808010" // id
                + "05" // created
                + "d602" // size
                + "01000000000000000a02" // clock
                + "0000000000000101" // latest time
                + "00000000000003e8" // expiry
                + "0000000000000007" // set at
                + "0000000000000384" // indexed at
                + "0161" // a
                + "0f01000000000000000a028302020033"); // = 3
  }

  @Test
  void patchReplacesElementsOfTheBody() {
    StoredRow head = EntryCodec.decodeVersion(ByteCursor.wrap(head(patched())));

    StoredRow whole = BodyCodec.decode(head, ByteCursor.wrap(HexFormat.of().parseHex(BODY)));

    assertThat(StoredRowCodec.encode(StoredRow.of(whole.entry())))
        .isEqualTo(StoredRowCodec.encode(StoredRow.of(second)));
    assertThat(whole.body()).isEqualTo(patched().body());
  }

  @Test
  void refusesTheBodyOfAnotherVersion() {
    StoredRow head = new StoredRow(first.unloaded(), 900, new Body(ID, false, Patch.NONE));

    assertThatThrownBy(() -> BodyCodec.decode(head, ByteCursor.wrap(BodyCodec.encode(ID, second))))
        .hasMessageContaining("does not fit its head");
  }

  @Test
  void otherNodesCannotSendAHead() {
    assertThatThrownBy(() -> OfferCodec.decodeRowOrOffer(head(patched())))
        .hasMessageContaining("body of another node");
  }

  @Test
  void headOfACompressedBodyNamesItsDictionary() {
    Body body = Body.logged(300, 38, 7, 1000);
    byte[] head = head(new StoredRow(second, 900, body));

    assertThat(hex(head)).startsWith("08052a" + "ac02" + "26" + "07" + "e807" + "05d602");
    assertThat(EntryCodec.decodeVersion(ByteCursor.wrap(head)).body()).isEqualTo(body);
  }
}
