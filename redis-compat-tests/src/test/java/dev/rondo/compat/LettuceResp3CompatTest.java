package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import io.lettuce.core.protocol.ProtocolVersion;

/** Strings, keys, scans and commands in flight, through Lettuce in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class LettuceResp3CompatTest extends LettuceCompatTest {
  @Override
  ProtocolVersion protocol() {
    return ProtocolVersion.RESP3;
  }
}
