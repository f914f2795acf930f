package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import io.lettuce.core.protocol.ProtocolVersion;

/** Streams and consumer groups, through Lettuce in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class LettuceStreamsResp3CompatTest extends LettuceStreamsCompatTest {
  @Override
  ProtocolVersion protocol() {
    return ProtocolVersion.RESP3;
  }
}
