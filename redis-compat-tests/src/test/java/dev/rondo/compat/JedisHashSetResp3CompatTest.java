package dev.rondo.compat;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import redis.clients.jedis.RedisProtocol;

/** Hashes and sets, seen through Jedis in RESP3. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER_CLIENT})
class JedisHashSetResp3CompatTest extends JedisHashSetCompatTest {
  @Override
  RedisProtocol protocol() {
    return RedisProtocol.RESP3;
  }
}
