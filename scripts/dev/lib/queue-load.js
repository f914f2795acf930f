// The load of scripts/dev/benchmark bullmq: BullMQ with 20 workers and as many producers.
//
// Each line of the input is a round: SECONDS RATE CLIENTS PREFIX FIRST PORT NODES. The workers and producers share CLIENTS
// connections of each kind, which use the ports from PORT on in turn, beginning with PORT + FIRST. A RATE of 0 is the highest.
// The answer is a line: jobs, jobs a second, errors, and the least jobs of a client in percent of the mean.

import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";

const WORKERS = 20;

// Producers pause at so many open jobs. So a round adds as many jobs as it completes, and at the highest rate no worker is idle.
const BACKLOG = 100;

// At first the connections send their scripts, and the backlog fills. That time does not count for the rate.
const START_MILLIS = 1000;

async function round(seconds, fixedRate, clients, prefix, first, port, nodes) {
  const options = (i) => ({ prefix, connection: { host: "127.0.0.1", port: port + ((first + i) % nodes) } });
  const completed = Array(clients).fill(0);
  const paused = [];
  let allJobs = 0;
  let open = 0;
  let errors = 0;
  let isOver = false;
  const report = (error) => errors++ < 3 && console.error(`port ${port}: ${error.message}`);

  const queues = completed.map((_, i) => new Queue("bench", options(i)).on("error", report));
  const workers = completed.map((_, i) =>
    new Worker("bench", async (job) => job.data.number, { ...options(i), concurrency: WORKERS / clients })
      .on("error", report)
      .on("failed", (job, error) => report(error))
      .on("completed", () => {
        completed[i]++;
        allJobs++;
        open--;
        paused.shift()?.();
      }),
  );
  await Promise.all([...queues, ...workers].map((each) => each.waitUntilReady()));

  const firstTurn = performance.now();
  const producers = Array.from({ length: WORKERS }, async (_, i) => {
    const queue = queues[i % clients];
    for (let number = 0; !isOver; number++) {
      if (fixedRate) await sleep(Math.max(0, firstTurn + ((number * WORKERS + i) * 1000) / fixedRate - performance.now()));
      if (isOver) break;
      open++;
      await queue.add("job", { number }).catch(report);
      if (open >= BACKLOG && !isOver) await new Promise((resume) => paused.push(resume));
    }
  });
  await sleep(START_MILLIS);
  completed.fill(0);
  const begun = performance.now();
  await sleep(seconds * 1000);
  isOver = true;
  const jobs = completed.reduce((sum, each) => sum + each);
  const rate = (jobs * 1000) / (performance.now() - begun);
  const least = jobs && (100 * clients * Math.min(...completed)) / jobs;

  paused.forEach((resume) => resume());
  await Promise.all(producers);
  await Promise.all([...queues, ...workers].map((each) => each.close()));
  return [allJobs, rate, errors, least].map(Math.round).join(" ");
}

for await (const line of createInterface({ input: process.stdin })) {
  const [seconds, rate, clients, prefix, first, port, nodes] = line.split(" ");
  console.log(await round(Number(seconds), Number(rate), Number(clients), prefix, Number(first), Number(port), Number(nodes)));
}
