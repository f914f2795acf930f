// Runs a queue of BullMQ and one of Bull, each with a producer and a worker at every node.
//
//   node queues.js WORK_MILLIS BACKLOG HOST:PORT...
//
// Prints "added QUEUE ID" when a job was accepted, "done QUEUE ID" when a worker has run it, and "error TEXT".
// A line on its standard input ends the producers, which is answered with "stopped". It runs until that input ends.

import { setTimeout as sleep } from "node:timers/promises";
import Bull from "bull";
import { Queue, Worker } from "bullmq";

const WORK_MILLIS = Number(process.argv[2]);
const BACKLOG = Number(process.argv[3]);

// The job of a worker that has lost its node returns to the queue after seconds, however often that happens.
const recovery = { lockDuration: 4000, stalledInterval: 2000, maxStalledCount: 1000 };
const report = (error) => console.log(`error ${error.message.split("\n")[0]}`);

// Each starts a worker, and returns a function that adds a job.
const libraries = {
  bullmq(connection, work) {
    new Worker("bullmq", work, { connection, ...recovery, runRetryDelay: 500 }).on("error", report);
    const queue = new Queue("bullmq", { connection }).on("error", report);
    return (options) => queue.add("job", {}, options);
  },
  bull(redis, work) {
    const settings = { ...recovery, lockRenewTime: 2000, retryProcessDelay: 500 };
    const queue = new Bull("bull", { redis, settings }).on("error", report);
    queue.process(work).catch(report);
    return (options) => queue.add({}, options);
  },
};

let isProducing = true;

async function produce(name, add, prefix, open) {
  for (let i = 0; isProducing; i++) {
    while (isProducing && open.size >= BACKLOG) await sleep(WORK_MILLIS);
    const jobId = `${prefix}-${i}`;
    open.add(jobId);
    // with the same id, a job can be added again if the outcome is unknown
    const options = { jobId, attempts: 1000, delay: i % 5 === 0 ? 100 : 0 };
    while (!(await add(options).catch(report))) await sleep(WORK_MILLIS);
    console.log(`added ${name} ${jobId}`);
  }
}

const producers = Object.entries(libraries).flatMap(([name, start]) => {
  const open = new Set();
  const work = async (job) => {
    await sleep(WORK_MILLIS);
    open.delete(job.id);
    console.log(`done ${name} ${job.id}`);
  };
  return process.argv.slice(4).map((address, node) => {
    const [host, port] = address.split(":");
    return produce(name, start({ host, port: Number(port) }, work), `node${node}`, open);
  });
});

process.on("unhandledRejection", report);
process.stdin.on("data", () => (isProducing = false)).on("end", () => process.exit(0));
await Promise.all(producers);
console.log("stopped");
