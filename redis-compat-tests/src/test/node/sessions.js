// Writes sessions and reads them back, until its standard input ends.
//
//   node sessions.js ioredis|node-redis PREFIX HOST:PORT...   a client of these sentinels
//   node sessions.js ioredis-one|node-redis-one PREFIX HOST:PORT   a client of one address
//   node sessions.js ioredis-cluster|node-redis-cluster PREFIX HOST:PORT...   a client of a cluster
//
// Prints "ok KEY" for each session that was written and read, and "failed REASON" for each error.

import Redis from "ioredis";
import { createClient, createCluster, createSentinel } from "redis";

const [kind, prefix, ...addresses] = process.argv.slice(2);
const nodes = addresses.map((each) => each.split(":")).map(([host, port]) => ({ host, port: Number(port) }));
const report = (error) => console.error(`${kind}: ${error.message}`);

const clients = {
  "ioredis-cluster": () =>
    new Redis.Cluster(nodes, { slotsRefreshInterval: 1000, redisOptions: { connectionName: kind } }).on("error", report),
  "node-redis-cluster": () =>
    createCluster({ RESP: 3, rootNodes: nodes.map((socket) => ({ socket })), defaults: { name: kind } })
      .on("error", report)
      .connect(),
  "ioredis-one": () => new Redis(nodes[0]).on("error", report),
  "node-redis-one": () => createClient({ RESP: 3, socket: nodes[0] }).on("error", report).connect(),
  ioredis: () => {
    const client = new Redis({
      name: "mymaster",
      sentinels: nodes,
      failoverDetector: true,
      sentinelCommandTimeout: 500,
      disconnectTimeout: 200,
    });
    // a change of the master that is announced while it reconnects would end it permanently
    return client.on("error", report).on("end", () => client.connect().catch(report));
  },
  "node-redis": () => {
    const options = { pingInterval: 500, socket: { connectTimeout: 500, socketTimeout: 1000, reconnectStrategy: false } };
    return createSentinel({
      name: "mymaster",
      sentinelRootNodes: nodes,
      nodeClientOptions: options,
      sentinelClientOptions: options,
    })
      .on("error", report)
      .connect();
  },
};

process.stdin.on("end", () => process.exit(0)).resume();
const client = await clients[kind]();
for (let i = 0; ; i++) {
  const key = `${prefix}:${i}`;
  try {
    await client.set(key, key);
    console.log(`${(await client.get(key)) === key ? "ok" : "lost"} ${key}`);
  } catch (error) {
    console.log(`failed ${error.message}`);
  }
  await new Promise((resolve) => setTimeout(resolve, 100));
}
