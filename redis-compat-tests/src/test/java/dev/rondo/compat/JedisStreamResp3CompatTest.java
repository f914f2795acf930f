package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import redis.clients.jedis.RedisProtocol;

/** Streams and consumer groups, through Jedis in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class JedisStreamResp3CompatTest extends JedisStreamCompatTest {
  @Override
  RedisProtocol protocol() {
    return RedisProtocol.RESP3;
  }
}
