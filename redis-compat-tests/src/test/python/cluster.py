# usage: python cluster.py PORT
# A cluster client that runs the operations of ClusterLibrary.java, one per line of its input.
import sys

from redis.cluster import LoadBalancingStrategy, RedisCluster
from redis.exceptions import RedisClusterException, RedisError

options = {"host": "127.0.0.1", "port": int(sys.argv[1]), "decode_responses": True}
client = RedisCluster(**options)
reader = RedisCluster(**options, load_balancing_strategy=LoadBalancingStrategy.ROUND_ROBIN_REPLICAS)
script = client.register_script("return redis.call('GET', KEYS[1])")
subscriber = client.pubsub()


def take_messages():
    messages = iter(subscriber.get_sharded_message, None) if subscriber.subscribed else []
    return [message["data"] for message in messages if message["type"] == "smessage"]


operations = {
    "scan": client.scan_iter,
    "keys": lambda: client.keys(target_nodes=RedisCluster.PRIMARIES),
    "replicaScan": reader.scan_iter,
    "replicaRead": lambda key: [reader.get(key)],
    "script": lambda key: [script([key])],
    "subscribe": lambda channel: [subscriber.ssubscribe(channel)],
    "publish": lambda channel: [client.spublish(channel, channel)],
    "takeMessages": take_messages,
}
for line in sys.stdin:
    operation, *arguments = line.split()
    try:
        print("ok", *operations[operation](*arguments), flush=True)
    except (RedisError, RedisClusterException) as error:
        print("failed", repr(error), flush=True)
