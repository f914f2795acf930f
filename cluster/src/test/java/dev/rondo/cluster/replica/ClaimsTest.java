package dev.rondo.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which writes wait for which claim. The tests of scripts check that writes wait at all. */
class ClaimsTest {
  private static final Key KEY = new Key(0, new byte[] {'k'});
  private static final Key OTHER = new Key(0, new byte[] {'o'});

  private final Claims claims = new Claims();
  private final List<String> done = new ArrayList<>();

  /** Abandons a write because of a claim, as the replica does. */
  private void abandon(Claims.Claim claim, String write) {
    Completion<Boolean> ignored =
        new Completion<>() {
          @Override
          public void success(Boolean value) {}

          @Override
          public void failure(Throwable cause) {
            throw new AssertionError(cause);
          }
        };
    claims.repeating(ignored, () -> done.add(write)).failure(new Claims.ClaimedException(claim));
  }

  @Test
  void writesAreRepeatedInOrderWhenTheClaimEnds() {
    Claims.Claim claim = claims.open();
    claim.add(List.of(KEY));
    assertThat(claims.on(KEY)).isSameAs(claim);
    assertThat(claims.on(OTHER)).isNull();
    abandon(claim, "a");
    abandon(claim, "b");
    assertThat(done).isEmpty();
    claim.close();
    assertThat(done).containsExactly("a", "b");
    assertThat(claims.isEmpty()).isTrue();
  }

  @Test
  void anOlderClaimTakesAKeyAndLeavesItToTheNext() {
    Claims.Claim older = claims.open();
    Claims.Claim younger = claims.open();
    younger.add(List.of(KEY));
    older.add(List.of(KEY));
    assertThat(claims.on(KEY)).isSameAs(older);
    older.close();
    assertThat(claims.on(KEY)).isSameAs(younger);
    younger.close();
    assertThat(claims.on(KEY)).isNull();
  }

  /** The younger script must not wait for itself when it has got the key meanwhile. */
  @Test
  void aWriteWaitsForTheClaimThatStoppedIt() {
    Claims.Claim older = claims.open();
    Claims.Claim younger = claims.open();
    List.of(older, younger).forEach(claim -> claim.add(List.of(KEY)));
    older.close();
    abandon(older, "of the younger script");
    assertThat(done).containsExactly("of the younger script");
  }

  @Test
  void theChangesOfTheScriptItselfPass() {
    Claims.Claim claim = claims.open();
    claim.add(List.of(KEY));
    claim.applying(true);
    assertThat(claims.on(KEY)).isNull();
    claim.applying(false);
    assertThat(claims.on(KEY)).isSameAs(claim);
  }
}
