// The graphs of the last hour, drawn by uPlot.

import {get} from './api.js';
import {h} from './dom.js';
import {bytes, micros, percent, short, time} from './format.js';
import {colourOf, labelOf} from './parts.js';

const PERIOD_MILLIS = 5000;
const HOUR_MILLIS = 3_600_000;
const MIN_SPAN_MILLIS = 120_000;
const HEIGHT = 132;

const perSecond = (number) => (number * 1000) / PERIOD_MILLIS;
const sum = (samples, field) => samples.reduce((total, sample) => total + sample[field], 0);
const highest = (samples, field) => Math.max(...samples.map((sample) => sample[field] ?? 0)) / 1000;

/** Each computes its value from the samples of one node, or of all nodes at one moment. */
const GRAPHS = [
  {id: 'requests', title: 'Throughput', unit: 'requests per second', text: short, least: 10,
    of: (samples) => perSecond(sum(samples, 'requests'))},
  {id: 'latency', title: 'Latency', unit: '99th percentile, slowest node', text: micros, least: 100,
    of: (samples) => (sum(samples, 'requests') ? Math.max(...samples.map((each) => each.latencyMicros)) : null)},
  {id: 'errors', title: 'Errors', unit: 'per second', text: short, least: 1,
    of: (samples) => perSecond(sum(samples, 'errors'))},
  {id: 'hits', title: 'Cache hit rate', unit: 'of all reads', text: percent, least: 1, isShare: true,
    of: (samples) => (sum(samples, 'reads') ? Math.max(0, 1 - sum(samples, 'diskReads') / sum(samples, 'reads')) : null)},
  {id: 'keys', title: 'Keys', unit: 'on the largest node', text: short, least: 10,
    of: (samples) => (samples.some((each) => 'keys' in each) ? Math.max(...samples.map((each) => each.keys ?? 0)) : null)},
  {id: 'disk', title: 'Disk', unit: 'of stored data', text: bytes, least: 1 << 20, isBinary: true,
    of: (samples) => sum(samples, 'diskBytes')},
  {id: 'processor', title: 'CPU', unit: 'of allocated CPU, busiest node', text: percent, least: 1,
    of: (samples) => highest(samples, 'processorPermille')},
  {id: 'capacity', title: 'Capacity', unit: 'used, fullest node', text: percent, least: 1, isShare: true,
    of: (samples) => highest(samples, 'capacityPermille')},
];

const samplesByNode = new Map(); // of each node by their time; a node that is down keeps its own
const plots = new Map();
let complete = new Set(); // the nodes of which no sample is missing
let latest = 0;
let drawn;

/** Fetches the new samples, and returns those of the latest moment that all nodes have reported. */
export async function loadHistory() {
  let {answers, missing} = await get('history', {after: Math.max(0, latest - 2 * PERIOD_MILLIS)});
  const live = () => Object.keys(answers).filter((id) => !missing.includes(id));
  if (latest && live().some((id) => !complete.has(id))) ({answers, missing} = await get('history'));
  complete = new Set(live());
  const ends = [];
  for (const [id, {samples}] of Object.entries(answers)) {
    if (!samplesByNode.has(id)) samplesByNode.set(id, new Map());
    for (const sample of samples) samplesByNode.get(id).set(sample.timeMillis, sample);
    if (samples.length && complete.has(id)) ends.push(samples.at(-1).timeMillis);
  }
  latest = Math.max(latest, ...ends);
  for (const samples of samplesByNode.values()) {
    for (const moment of samples.keys()) if (moment <= latest - HOUR_MILLIS) samples.delete(moment);
  }
  return [...samplesByNode.values()].map((samples) => samples.get(Math.min(...ends))).filter(Boolean);
}

export function graphs(now = []) {
  return h('div.graphs', GRAPHS.map(({id, title, unit, text, of}) => {
    const value = now.length ? of(now) : null;
    return h(`figure.card.graph.${id}`,
      h('figcaption', h('h3', title), h('p', h('strong', value === null ? '–' : text(value)), ' ', unit)),
      h('div.plot', {id: `plot-${id}`, 'data-own': '', role: 'img', 'aria-label': `${title} of each node over time`}));
  }));
}

const dark = matchMedia('(prefers-color-scheme: dark)');

/** Draws into the places that graphs() has made, if samples, nodes, width or colours have changed. */
export function drawGraphs(overview, now) {
  if (!document.getElementById('plot-requests')) return;
  const {verdict} = overview;
  const ids = verdict.nodes.map((node) => node.id);
  const look = `${ids} ${innerWidth} ${dark.matches}`;
  let data;
  for (const graph of GRAPHS) {
    const place = document.getElementById(`plot-${graph.id}`);
    const plot = plots.get(graph.id);
    const isUsable = plot?.look === look && place.contains(plot.root);
    if (isUsable && drawn === now) continue;
    data ??= moments();
    const lines = [data, ...ids.map((id) => data.map((moment) => {
      const sample = samplesByNode.get(id)?.get(moment);
      return sample ? graph.of([sample]) : null;
    }))];
    if (isUsable) {
      plot.setData(lines);
    } else {
      plot?.destroy();
      place.replaceChildren();
      plots.set(graph.id, Object.assign(new uPlot(options(graph, verdict, place), lines, place), {look}));
    }
  }
  drawn = now;
}

function moments() {
  const end = latest || Math.floor(Date.now() / PERIOD_MILLIS) * PERIOD_MILLIS;
  const start = Math.min(end - MIN_SPAN_MILLIS, ...[...samplesByNode.values()].map((its) => Math.min(...its.keys())));
  return Array.from({length: (end - start) / PERIOD_MILLIS + 1}, (_, i) => start + i * PERIOD_MILLIS);
}

/** The upper end of an axis whose half is a round number, too. */
function ceiling(max, {least, isShare, isBinary}) {
  if (isShare) return 1;
  const wanted = Math.max(least, (max ?? 0) * 1.05);
  if (isBinary) return 2 ** Math.ceil(Math.log2(wanted));
  const power = 10 ** Math.floor(Math.log10(wanted));
  return power * [1, 2, 3, 4, 6, 8, 10].find((step) => step * power >= wanted);
}

function options(graph, verdict, place) {
  const style = getComputedStyle(place);
  const colour = (name) => style.getPropertyValue(`--${name}`);
  const axis = {stroke: colour('muted'), font: `11px ${style.fontFamily}`, ticks: {show: false}};
  const tip = h('div.tip', {hidden: ''});
  return {
    width: place.clientWidth,
    height: HEIGHT,
    ms: 1,
    padding: [8, 16, 0, 0],
    legend: {show: false},
    cursor: {y: false, drag: {x: false, y: false}, points: {size: 6}},
    scales: {y: {range: (_, min, max) => [0, ceiling(max, graph)]}},
    axes: [
      {...axis, size: 24, space: 84, grid: {show: false}, incrs: [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
        values: (_, ticks) => ticks.map((tick) => time(tick).slice(0, 5))},
      {...axis, size: 54, grid: {stroke: colour('line'), width: 1},
        splits: (_, i, min, max) => [0, max / 2, max], values: (_, ticks) => ticks.map((tick) => (tick ? graph.text(tick) : '0'))},
    ],
    series: [{}, ...verdict.nodes.map((node) => (
      {stroke: colour(`node-${colourOf(verdict, node.id)}`), width: 1.75, points: {show: false}}))],
    hooks: {
      init: [(plot) => plot.over.append(tip)],
      setCursor: [(plot) => showTip(tip, plot, graph, verdict)],
    },
  };
}

function showTip(tip, {cursor, data, over}, graph, verdict) {
  tip.hidden = cursor.idx === null || cursor.idx === undefined;
  if (tip.hidden) return;
  tip.classList.toggle('left', cursor.left > over.clientWidth / 2);
  tip.replaceChildren(h('p', time(data[0][cursor.idx])), ...verdict.nodes.map(({id}, i) => {
    const value = data[i + 1][cursor.idx];
    return h('p', h(`i.dot.node-${colourOf(verdict, id)}`), labelOf(verdict, id), h('strong', value === null ? '–' : graph.text(value)));
  }));
}
