package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.acl.CommandNames;
import dev.rondo.server.acl.RuleException;
import java.util.ArrayList;
import java.util.List;

/** Operators who revoke passwords of a user, while others change that user at another node. */
final class Revocations {
  private static final String USER = "app";
  private static final int PASSWORDS = 16;

  private final SimCluster cluster;

  /** The node that has revoked each password. */
  private final List<SimMember> revokers = new ArrayList<>();

  Revocations(SimCluster cluster) {
    this.cluster = cluster;
    change(cluster.member(0), "on " + String.join(" ", SimClient.keys(">p", PASSWORDS)));
  }

  /** Revokes the next password at a node, unless that has not received the user yet. */
  void revoke(SimMember at) {
    if (isValid(at, revokers.size())) {
      change(at, "<p" + revokers.size());
      revokers.add(at);
    }
  }

  /** Grants something that has nothing to do with passwords. */
  void grant(SimMember at) {
    if (isValid(at, PASSWORDS - 1)) {
      change(at, "~keys" + revokers.size());
    }
  }

  private static void change(SimMember at, String rules) {
    try {
      at.frontEnd().users.change(USER, List.of(rules.split(" ")), CommandNames.ANY);
    } catch (RuleException e) {
      throw new AssertionError(e);
    }
    at.frontEnd().sharedUsers.publish(Completions.always(() -> {}));
  }

  private static boolean isValid(SimMember at, int password) {
    return at.frontEnd()
            .users
            .authenticate(SimCommand.bytes(USER), SimCommand.bytes("p" + password))
        != null;
  }

  /** In a healed cluster. A revocation may be lost together with the only node that had it. */
  void check() {
    for (int i = 0; i < PASSWORDS; i++) {
      boolean isRevoked = i < revokers.size();
      if (!isRevoked || !cluster.left.contains(revokers.get(i))) {
        for (SimMember node : cluster.present()) {
          assertThat(isValid(node, i))
              .as("password %d is valid at %s", i, node)
              .isEqualTo(!isRevoked);
        }
      }
    }
  }
}
