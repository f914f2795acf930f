// usage: node cluster.js LIBRARY PORT
// A cluster client that runs the operations of ClusterLibrary.java, one per line of its input.
import { createInterface } from "node:readline";

const host = "127.0.0.1";
const port = Number(process.argv[3]);
const SCRIPT = "return redis.call('GET', KEYS[1])";
const messages = [];
const ignore = () => {}; // the failed operation reports it

const each = async (items, action) => (await Promise.all(items.map((item) => action(item)))).flat();

async function collect(pages) {
  const keys = [];
  for await (const page of pages) keys.push(...page);
  return keys;
}

async function ioredis(module) {
  const { Cluster } = await import(module);
  const connect = async (options) => {
    const cluster = new Cluster([{ host, port }], options).on("error", ignore);
    await cluster.ping();
    return cluster;
  };
  const client = await connect({ shardedSubscribers: true });
  const reader = await connect({ scaleReads: "slave" });
  client.on("smessage", (channel, message) => messages.push(message));
  const scan = (cluster) => each(cluster.nodes("master"), (node) => collect(node.scanStream()));
  return {
    scan: () => scan(client),
    keys: () => each(client.nodes("master"), (node) => node.keys("*")),
    replicaScan: () => scan(reader),
    replicaRead: (key) => reader.get(key),
    script: (key) => client.eval(SCRIPT, 1, key),
    subscribe: (channel) => client.ssubscribe(channel),
    publish: (channel) => client.spublish(channel, channel),
  };
}

async function nodeRedis(module) {
  const { createCluster } = await import(module);
  const connect = (options) =>
    createCluster({ rootNodes: [{ socket: { host, port } }], ...options }).on("error", ignore).connect();
  const client = await connect({});
  const reader = await connect({ useReplicas: true });
  const onMasters = (cluster, action) => each(cluster.masters, async (node) => action(await cluster.nodeClient(node)));
  const scan = (cluster) => onMasters(cluster, (node) => collect(node.scanIterator()));
  return {
    scan: () => scan(client),
    keys: () => onMasters(client, (node) => node.keys("*")),
    replicaScan: () => scan(reader),
    replicaRead: (key) => reader.get(key),
    script: (key) => client.eval(SCRIPT, { keys: [key] }),
    subscribe: (channel) => client.sSubscribe(channel, (message) => messages.push(message)),
    publish: (channel) => client.sPublish(channel, channel),
  };
}

async function glide() {
  const { ClusterScanCursor, GlideClusterClient, Logger, Script } = await import("@valkey/valkey-glide");
  Logger.init("off");
  const patient = { requestTimeout: 20_000, advancedConfiguration: { connectionTimeout: 20_000 } };
  const connect = (options) => GlideClusterClient.createClient({ addresses: [{ host, port }], ...patient, ...options });
  const callback = ({ message }) => messages.push(message);
  const client = await connect({ pubsubSubscriptions: { channelsAndPatterns: {}, callback } });
  const reader = await connect({ readFrom: "preferReplica" });
  const script = new Script(SCRIPT);
  async function* pages(cluster) {
    for (let cursor = new ClusterScanCursor(), page; !cursor.isFinished(); yield page) {
      [cursor, page] = await cluster.scan(cursor);
    }
  }
  return {
    scan: () => collect(pages(client)),
    keys: () => client.customCommand(["KEYS", "*"]),
    replicaScan: () => collect(pages(reader)),
    replicaRead: (key) => reader.get(key),
    script: (key) => client.invokeScript(script, { keys: [key] }),
    subscribe: (channel) => client.ssubscribe([channel], 20_000),
    publish: (channel) => client.publish(channel, channel, true),
  };
}

const libraries = {
  ioredis: () => ioredis("ioredis"),
  "ioredis-5": () => ioredis("ioredis-5"),
  "node-redis": () => nodeRedis("redis"),
  "node-redis-5": () => nodeRedis("redis-5"),
  "valkey-glide": glide,
};
const library = await libraries[process.argv[2]]();
library.takeMessages = () => messages.splice(0);
for await (const line of createInterface({ input: process.stdin })) {
  const [operation, argument] = line.split(" ");
  try {
    console.log(["ok", await library[operation](argument)].flat().join(" "));
  } catch (error) {
    console.log(`failed ${JSON.stringify(String(error))}`);
  }
}
process.exit();
