package dev.rondo.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.netty.PeerAdmission.Applicant;
import dev.rondo.cluster.network.netty.PeerAdmission.Demand;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PasswordAdmissionTest {
  private static final NodeId MEMBER = new NodeId(1);
  private static final NodeId STRANGER = new NodeId(3);

  private boolean isProtected = true;
  private final Users users = new Users(() -> "secret", () -> false);
  private final PasswordAdmission admission =
      new PasswordAdmission(users.defaultAccount(), MEMBER::equals, () -> isProtected);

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

    assertThat(admission.demandOf(new Applicant(STRANGER, false, true))).isEqualTo(demand);
    assertThat(admission.demandOf(new Applicant(MEMBER, false, false))).isEqualTo(Demand.NOTHING);
  }

  @ParameterizedTest
  @CsvSource({
    "on, true, PASSWORD",
    "nopass, true, SECRET",
    "nopass, false, NOTHING",
    "off, true, NOTHING"
  })
  void certificateReplacesNeitherThePasswordNorProtectedMode(
      String rule, boolean protectedMode, Demand demand) throws RuleException {
    users.change("default", List.of(rule), CommandNames.ANY);
    isProtected = protectedMode;

    assertThat(admission.demandOf(new Applicant(STRANGER, true, false))).isEqualTo(demand);
  }
}
