// The samples of all nodes, and the time range that the graphs show.

import {get} from './api.js';

export const PERIOD_MILLIS = 5000;
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** Each has the samples of each node by their time; a node that is down keeps its own. */
const FINE = {field: 'samples', stepMillis: PERIOD_MILLIS, keptMillis: HOUR, leastMillis: 2 * MINUTE, byNode: new Map()};
const COARSE = {field: 'summaries', stepMillis: 5 * MINUTE, keptMillis: 24 * HOUR, leastMillis: Infinity, byNode: new Map()};

export const RANGES = [
  {id: '10m', label: '10 min', words: '10 minutes', millis: 10 * MINUTE, series: FINE},
  {id: '1h', label: '1 h', words: 'hour', millis: HOUR, series: FINE},
  {id: '6h', label: '6 h', words: '6 hours', millis: 6 * HOUR, series: COARSE},
  {id: '24h', label: '24 h', words: '24 hours', millis: 24 * HOUR, series: COARSE},
];

export let range = RANGES[1];
export let revision = 0; // changes with the samples

let complete = new Set(); // the nodes of which no sample is missing
let latest = 0;
let reportedByAll = 0; // the latest moment that all live nodes have a sample of

export function setRange(chosen) {
  range = chosen;
  dispatchEvent(new Event('redraw'));
}

/** Fetches the new samples. */
export async function loadHistory() {
  let {answers, missing} = await get('history', {after: Math.max(0, latest - 2 * PERIOD_MILLIS)});
  const live = () => Object.keys(answers).filter((id) => !missing.includes(id));
  if (latest && live().some((id) => !complete.has(id))) ({answers, missing} = await get('history'));
  complete = new Set(live());
  const ends = live().flatMap((id) => answers[id].samples.at(-1)?.timeMillis ?? []);
  latest = Math.max(latest, ...ends);
  reportedByAll = Math.min(...ends);
  for (const {field, keptMillis, byNode} of [FINE, COARSE]) {
    for (const [id, answer] of Object.entries(answers)) {
      if (!byNode.has(id)) byNode.set(id, new Map());
      for (const sample of answer[field]) byNode.get(id).set(sample.timeMillis, sample);
    }
    for (const samples of byNode.values()) {
      for (const moment of samples.keys()) if (moment <= latest - keptMillis) samples.delete(moment);
    }
  }
  revision++;
}

/** The latest samples of those of some nodes that are live. */
export const currentSamples = (ids) => ids.flatMap((id) => FINE.byNode.get(id)?.get(reportedByAll) ?? []);

export const sampleAt = (id, moment) => range.series.byNode.get(id)?.get(moment);

/** A node's summaries in the range, if the range shows those, and its samples that no such summary includes. */
export function samplesInRange(id) {
  const after = (series, start) => [...(series.byNode.get(id)?.values() ?? [])].filter((each) => each.timeMillis > start);
  const start = latest - range.millis;
  const summaries = range.series === COARSE ? after(COARSE, start) : [];
  const summarized = new Set(summaries.map((each) => each.timeMillis));
  return [...summaries, ...after(FINE, start).filter((each) => !summarized.has(Math.ceil(each.timeMillis / COARSE.stepMillis) * COARSE.stepMillis))];
}

/** The times on the axis. The short ranges begin with the oldest sample, so that a new cluster fills its graphs. */
export function moments() {
  const {stepMillis, leastMillis, byNode} = range.series;
  const end = Math.floor((latest || Date.now()) / stepMillis) * stepMillis;
  const oldest = Math.min(end - leastMillis, ...[...byNode.values()].map((its) => Math.min(...its.keys())));
  const start = Math.max(oldest, end - range.millis);
  return Array.from({length: (end - start) / stepMillis + 1}, (_, i) => start + i * stepMillis);
}
