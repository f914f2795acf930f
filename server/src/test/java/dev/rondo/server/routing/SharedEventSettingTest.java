package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.resp.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SharedEventSettingTest {

  /** A node whose clock was ahead had set it last. */
  @Test
  void ownSettingIsLaterThanReceivedOnes() {
    try (FrontEnds cluster = new FrontEnds(2, 2)) {
      List<ForwardRequest> told = new ArrayList<>();
      SharedEventSetting setting =
          new SharedEventSetting(
              new Peers(
                  cluster.node(0).peers.state(),
                  (to, command, done) ->
                      told.add(ForwardCodec.decode(command, RequestLimits.DEFAULT)),
                  cluster,
                  () -> 0,
                  RoutingSettings.DEFAULT),
              () -> 5,
              text -> {});
      setting.heard("KEA", 1000);
      setting.set("Ex", () -> {});
      assertThat(told).containsExactly(new ForwardRequest.EventSetting("Ex", 1001));
    }
  }
}
