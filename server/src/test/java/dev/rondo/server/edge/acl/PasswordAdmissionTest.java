package dev.rondo.server.edge.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.netty.PeerAdmission.Demand;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PasswordAdmissionTest {
  private static final NodeId MEMBER = new NodeId(1);
  private static final NodeId STRANGER = new NodeId(3);

  private final Users users = new Users(() -> "secret", () -> false);
  private final PasswordAdmission admission =
      new PasswordAdmission(users.defaultAccount(), MEMBER::equals);

  @ParameterizedTest
  @CsvSource({
    "on, PASSWORD",
    "nopass, NOTHING",
    "off, CERTIFICATE",
    "off nopass, CERTIFICATE",
    "resetpass, CERTIFICATE"
  })
  void aNewNodeNeedsWhatAClientNeedsAndAMemberNothing(String rules, Demand demand)
      throws RuleException {
    users.change("default", List.of(rules.split(" ")), CommandNames.ANY);

    assertThat(admission.demandOf(STRANGER)).isEqualTo(demand);
    assertThat(admission.demandOf(MEMBER)).isEqualTo(Demand.NOTHING);
  }
}
