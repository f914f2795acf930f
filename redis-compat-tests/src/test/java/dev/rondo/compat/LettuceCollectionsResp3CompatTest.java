package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import io.lettuce.core.protocol.ProtocolVersion;

/** Collections and what is made of them, through Lettuce in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class LettuceCollectionsResp3CompatTest extends LettuceCollectionsCompatTest {
  @Override
  ProtocolVersion protocol() {
    return ProtocolVersion.RESP3;
  }
}
