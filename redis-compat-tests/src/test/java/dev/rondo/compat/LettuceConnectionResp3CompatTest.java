package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import io.lettuce.core.protocol.ProtocolVersion;

/** What belongs to one connection, through Lettuce in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class LettuceConnectionResp3CompatTest extends LettuceConnectionCompatTest {
  @Override
  ProtocolVersion protocol() {
    return ProtocolVersion.RESP3;
  }
}
