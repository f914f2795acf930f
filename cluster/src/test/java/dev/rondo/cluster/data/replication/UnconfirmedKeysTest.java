package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.replica.RowAges;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.key.Key;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UnconfirmedKeysTest {
  private static final int MAX_DOUBTS = 50_000;
  private static final long END_OF_TERMS = 100;

  private final List<String> calls = new ArrayList<>();
  private final UnconfirmedKeys keys = new UnconfirmedKeys(leases(), RowAges.NONE);

  private SlotLeases leases() {
    InvocationHandler handler =
        (_, method, _) -> {
          calls.add(method.getName());
          return END_OF_TERMS;
        };
    return (SlotLeases)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {SlotLeases.class}, handler);
  }

  private Key failWrite(int number, long hybridTime) {
    Key key = new Key(0, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    UnconfirmedKeys.OpenWrite write = keys.begin(key, new SlotLeases.Lease(1, Long.MAX_VALUE));
    write.mayHaveMade(hybridTime);
    write.end(false);
    return key;
  }

  @Test
  void tooManyFailedWritesAreForgottenWithTheirTerms() {
    List<Key> old =
        IntStream.range(0, MAX_DOUBTS).mapToObj(i -> failWrite(i, END_OF_TERMS)).toList();
    keys.tick(0);
    assertThat(calls).isEmpty();
    assertThat(old).allMatch(keys::isDoubtful);

    Key ofNextTerm = failWrite(MAX_DOUBTS, END_OF_TERMS + 1);
    keys.tick(0);

    assertThat(calls).containsExactly("endTerms");
    assertThat(old).noneMatch(keys::isListed);
    assertThat(keys.isDoubtful(ofNextTerm)).isTrue();
  }
}
