package dev.rondo.server.routing.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.session.AbsentConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.Subscriptions;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChannelFilterTest {
  private final Subscriptions subscriptions = new Subscriptions();
  private final Session client =
      new Session(1, new AbsentConnection("client:1"), 0, Account.unrestricted());

  private ChannelFilter received() {
    return ForwardReplyCodec.decodeFilter(
        ForwardReplyCodec.filter(ChannelFilter.of(subscriptions)));
  }

  @Test
  void passesOnlySubscribedChannels() {
    var _ = subscriptions.add(client, SubscriptionKind.CHANNEL, List.of("a"));
    var _ = subscriptions.add(client, SubscriptionKind.SHARD_CHANNEL, List.of("b"));
    var _ = subscriptions.add(client, SubscriptionKind.PATTERN, List.of("c?"));
    ChannelFilter filter = received();

    assertThat(HexFormat.of().formatHex(ForwardReplyCodec.filter(filter)))
        .isEqualTo("01" + "02" + "0161" + "0162" + "01" + "02633f");
    assertThat(List.of("a", "b", "cd")).allMatch(name -> filter.passes(Bytes.of(name)));
    assertThat(List.of("", "ab", "c")).noneMatch(name -> filter.passes(Bytes.of(name)));
    assertThat(filter.covers(SubscriptionKind.PATTERN, "c?")).isTrue();
    assertThat(filter.covers(SubscriptionKind.PATTERN, "c*")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "CHANNEL, 1024, 4, false",
    "CHANNEL, 1025, 4, true",
    "PATTERN, 64, 256, false",
    "PATTERN, 65, 4, true",
    "SHARD_CHANNEL, 1, 257, true"
  })
  void passesEverythingBeyondItsLimits(
      SubscriptionKind kind, int names, int length, boolean passes) {
    for (int i = 0; i < names; i++) {
      var _ = subscriptions.add(client, kind, List.of("x".repeat(length - 4) + (1000 + i)));
    }

    assertThat(received().passes(new byte[0])).isEqualTo(passes);
  }
}
