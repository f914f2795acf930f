package dev.rondo.cluster.data.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.undo.FlushedCopy.FlushedKey;
import dev.rondo.cluster.data.undo.UndoCodec.Operation;
import dev.rondo.cluster.data.undo.UndoCodec.Range;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingCodec;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class UndoCodecTest {
  private static final UndoScope SCOPE = new UndoScope(1, 2, 3, true);

  private static FieldReader fixed(byte[] bytes, String expected) {
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(expected.replace(" ", ""));
    return new FieldReader(bytes);
  }

  @Test
  void fileOfFormerRings() {
    NodeId node = new NodeId(9);
    Ring ring = new TokenAllocator(node).create(List.of(new RingNode(node, 100, "", "")), 1);
    byte[] bytes = RingCodec.encode(ring);
    byte[] file = FlushRings.encode(List.of(ring));

    assertThat(file).startsWith(1, 1, bytes.length).endsWith(bytes).hasSize(3 + bytes.length);
    assertThat(FlushRings.decode(file)).containsExactly(ring);
    assertThat(FlushRings.decode(Arrays.copyOf(file, 10))).isEmpty();
  }

  @Test
  void theBytesOfRequestsAreFixed() {
    assertThat(UndoCodec.operation(fixed(UndoCodec.listRequest(), "01 00")))
        .isEqualTo(Operation.LIST);

    Range range = new Range(SCOPE, 4, 5);
    FieldReader step =
        fixed(
            UndoCodec.request(Operation.STEP, range),
            "01 03 0000000000000001 0000000000000002 0000000000000003 01 0000000000000004 0005");
    assertThat(UndoCodec.operation(step)).isEqualTo(Operation.STEP);
    assertThat(UndoCodec.range(step)).isEqualTo(range);

    List<FlushedKey> keys = List.of(new FlushedKey(1, new Key(2, new byte[] {'k'})));
    FieldReader read = fixed(UndoCodec.readRequest(keys), "01 02 01 0000000000000001 02 016b");
    assertThat(UndoCodec.operation(read)).isEqualTo(Operation.READ);
    assertThat(UndoCodec.keys(read)).isEqualTo(keys);
  }

  @Test
  void theBytesOfRepliesAreFixed() {
    List<RetainedFlush> flushes = List.of(new RetainedFlush(1, 2, 3, 4, 5, 6));
    String numbers =
        "01 0000000000000001 0000000000000002 0000000000000003 0000000000000004"
            + " 0000000000000005 0000000000000006";
    assertThat(UndoCodec.flushes(fixed(UndoCodec.encodeFlushes(flushes), numbers)))
        .isEqualTo(flushes);

    FlushedCopy.Chunk chunk = new FlushedCopy.Chunk(true, 7, List.of(), List.of());
    assertThat(UndoCodec.chunk(fixed(UndoCodec.encode(chunk), "01 0000000000000007 00")))
        .isEqualTo(chunk);
    FlushedCopy.Chunk former = new FlushedCopy.Chunk(false, 7, List.of(), List.of(new NodeId(9)));
    assertThat(
            UndoCodec.chunk(
                fixed(UndoCodec.encode(former), "00 0000000000000007 00 01 0000000000000009")))
        .isEqualTo(former);

    UndoProgress progress = new UndoProgress(7, List.of(1L, 300L));
    assertThat(UndoCodec.progress(fixed(UndoCodec.encode(progress), "0000000000000007 02 01 ac02")))
        .isEqualTo(progress);

    assertThat(UndoCodec.rows(fixed(UndoCodec.encodeRows(List.of(new byte[0])), "01 00")))
        .singleElement()
        .matches(row -> row.entry() == null);
  }

  @Test
  void aCursorBeyondTheLastSlotIsMalformed() {
    FieldReader in =
        new FieldReader(UndoCodec.request(Operation.SCAN, new Range(SCOPE, 1L << 32, 0)));
    assertThat(UndoCodec.operation(in)).isEqualTo(Operation.SCAN);

    assertThatThrownBy(() -> UndoCodec.range(in)).hasMessageContaining("empty range");
  }
}
