package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import redis.clients.jedis.RedisProtocol;

/** What belongs to one connection, through Jedis in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class JedisConnectionResp3CompatTest extends JedisConnectionCompatTest {
  @Override
  RedisProtocol protocol() {
    return RedisProtocol.RESP3;
  }
}
