"""As node/sessions.js, with redis-py: python3 sessions.py PREFIX HOST:PORT..."""

import itertools
import select
import sys

from redis import RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry
from redis.sentinel import Sentinel

prefix, *addresses = sys.argv[1:]
nodes = [(host, int(port)) for host, port in (each.split(":") for each in addresses)]
sentinel = Sentinel(nodes, sentinel_kwargs={"socket_timeout": 0.5, "retry": Retry(NoBackoff(), 0)})
client = sentinel.master_for("mymaster", socket_timeout=1, decode_responses=True)

for i in itertools.count():
    key = f"{prefix}:{i}"
    try:
        client.set(key, key)
        print("ok" if client.get(key) == key else "lost", key, flush=True)
    except RedisError as error:
        print("failed", error, flush=True)
    if select.select([sys.stdin], [], [], 0.02)[0]:
        break
