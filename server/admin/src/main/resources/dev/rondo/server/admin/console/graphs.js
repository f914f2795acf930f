// The graphs of the nodes' load, drawn by uPlot, and the errors behind one of them.

import {h} from './dom.js';
import {bytes, micros, percent, short, time, whole} from './format.js';
import {PERIOD_MILLIS, RANGES, currentSamples, moments, range, revision, sampleAt, samplesInRange, setRange} from './history.js';
import {colourOf, labelOf, measure, nodeName, section, table} from './parts.js';

const HEIGHT = 132;

const sum = (samples, field) => samples.reduce((total, sample) => total + sample[field], 0);
const rate = (field) => (samples) => samples.reduce((total, each) => total + (each[field] * 1000) / (each.spanMillis ?? PERIOD_MILLIS), 0);
const highest = (field, divisor = 1) => (samples) =>
  (samples.some((each) => field in each) ? Math.max(...samples.map((each) => each[field] ?? 0)) / divisor : null);

/**
 * Each computes its value from the samples of one node, or of all nodes at one moment. Only rates
 * are added up for the headline: a sum of sizes would fall when a node fails.
 */
const GRAPHS = [
  {id: 'requests', title: 'Throughput', unit: 'requests per second', among: 'all nodes together', text: short, least: 10, of: rate('requests')},
  {id: 'latency', title: 'Latency', unit: '99th percentile', among: 'slowest node', text: micros, isLogarithmic: true,
    of: (samples) => (sum(samples, 'requests') ? Math.max(1, highest('latencyMicros')(samples)) : null)},
  {id: 'errors', title: 'Errors', unit: 'error replies per second', among: 'all nodes together', text: short, least: 1, of: rate('errors')},
  {id: 'memory', title: 'Memory', unit: 'resident', among: 'largest node', text: bytes, least: 1 << 20, isBinary: true, of: highest('residentBytes')},
  {id: 'processor', title: 'CPU', unit: 'of allocated CPU', among: 'busiest node', text: percent, least: 1, of: highest('processorPermille', 1000)},
  {id: 'hits', title: 'Cache hit rate', unit: 'of the reads', among: 'all nodes together', text: percent, isShare: true,
    of: (samples) => (sum(samples, 'reads') ? Math.max(0, 1 - sum(samples, 'diskReads') / sum(samples, 'reads')) : null)},
  {id: 'keys', title: 'Keys', unit: 'stored', among: 'largest node', text: short, least: 10, of: highest('keys')},
  {id: 'disk', title: 'Disk', unit: 'of data files', among: 'largest node', text: bytes, least: 1 << 20, isBinary: true, of: highest('diskBytes')},
  {id: 'capacity', title: 'Capacity', unit: 'used', among: 'fullest node', text: percent, isShare: true, of: highest('capacityPermille', 1000)},
];

const OTHER_CODES = 'others';
const MEANINGS = {
  BUSY: 'The cluster is overloaded, or a key is locked',
  CLUSTERDOWN: 'Too few replicas are reachable',
  CROSSSLOT: 'The keys of a request are in different slots',
  ERR: 'An unknown command, a wrong argument or a failed script',
  EXECABORT: 'A transaction contained a rejected command',
  MISCONF: 'A disk is full or has failed',
  MOVED: 'A redirection, which cluster clients follow',
  NOAUTH: 'The client has not logged in',
  NOPERM: 'The user lacks a permission',
  NOREPLICAS: 'Fewer replicas are live than min-replicas-to-write',
  NOSCRIPT: 'A script is not cached; clients then send its text',
  OOM: 'The data exceeds maxmemory, or a request is too large',
  TIMEOUT: 'Another node did not respond in time; a write may have taken effect',
  WRONGPASS: 'A wrong user or password',
  WRONGTYPE: 'The key has another type',
  [OTHER_CODES]: 'Rarer codes',
};

const plots = new Map();

/** The places for the graphs of some nodes, and the codes of their errors. */
export function graphSections(verdict, nodes) {
  const now = currentSamples(nodes.map((node) => node.id));
  const figures = GRAPHS.map(({id, title, unit, among, text, of}) => {
    const value = now.length ? of(now) : null;
    return h(`figure.card.graph.${id}`,
      h('figcaption', h('h3', title), h('p', h('strong', value === null ? '–' : text(value)), ' ', unit, nodes.length > 1 && `, ${among}`)),
      h('div.plot', {id: `plot-${id}`, 'data-own': '', role: 'img', 'aria-label': `${title} over time`}));
  });
  const buttons = RANGES.map((each) =>
    h('button.quiet', {id: `range-${each.id}`, 'aria-pressed': `${each === range}`, onclick: () => setRange(each)}, each.label));
  return [
    section(`Last ${range.words}`, [nodes.length > 1 && h('span', 'One line per node'), h('div.ranges', {role: 'group', 'aria-label': 'Time range'}, buttons)],
      h('div.graphs', figures)),
    errorCodes(verdict, nodes),
  ];
}

function errorCodes(verdict, nodes) {
  const byCode = new Map();
  for (const {id} of nodes) {
    for (const {errors, errorCodes: codes = {}} of samplesInRange(id)) {
      const rest = errors - Object.values(codes).reduce((total, number) => total + number, 0);
      for (const [code, number] of Object.entries({...codes, [OTHER_CODES]: rest}).filter(([, each]) => each > 0)) {
        if (!byCode.has(code)) byCode.set(code, {code, total: 0, byNode: {}});
        const row = byCode.get(code);
        row.total += number;
        row.byNode[id] = (row.byNode[id] ?? 0) + number;
      }
    }
  }
  const rows = [...byCode.values()].sort((a, b) => b.total - a.total);
  const most = ({byNode}) => Object.keys(byNode).reduce((a, b) => (byNode[b] > byNode[a] ? b : a));
  return rows.length > 0 && section(`Errors in the last ${range.words}`, 'Every error reply counts, also one that the client caused', table([
    ['Code', (row) => h('code.error-code', row.code)],
    ['Meaning', (row) => MEANINGS[row.code] ?? '–', 'main'],
    nodes.length > 1 && ['Most on', (row) => nodeName(verdict, most(row))],
    ['Replies', (row) => measure(row.total / rows[0].total, whole(row.total))],
  ].filter(Boolean), rows));
}

const dark = matchMedia('(prefers-color-scheme: dark)');

/** Draws into the places that graphSections() has made, if samples, range, nodes, width or colours have changed. */
export function drawGraphs(verdict, nodes) {
  if (!document.getElementById('plot-requests')) return;
  const look = `${nodes.map(({id}) => [id, colourOf(verdict, id)])} ${range.id} ${innerWidth} ${dark.matches}`;
  let times;
  for (const graph of GRAPHS) {
    const place = document.getElementById(`plot-${graph.id}`);
    const plot = plots.get(graph.id);
    const isUsable = plot?.look === look && place.contains(plot.root);
    if (isUsable && plot.revision === revision) continue;
    times ??= moments();
    const lines = [times, ...nodes.map(({id}) => times.map((moment) => {
      const sample = sampleAt(id, moment);
      return sample ? graph.of([sample]) : null;
    }))];
    if (isUsable) {
      plot.setData(lines);
    } else {
      plot?.destroy();
      place.replaceChildren();
      plots.set(graph.id, new uPlot(options(graph, verdict, nodes, place), lines, place));
    }
    Object.assign(plots.get(graph.id), {look, revision});
  }
}

/** The upper end of an axis whose half is a round number, too. */
function ceiling(max, {least, isShare, isBinary}) {
  if (isShare) return 1;
  const wanted = Math.max(least, (max ?? 0) * 1.05);
  if (isBinary) return 2 ** Math.ceil(Math.log2(wanted));
  const power = 10 ** Math.floor(Math.log10(wanted));
  return power * [1, 2, 3, 4, 6, 8, 10].find((step) => step * power >= wanted);
}

/** Whole powers of ten, at least two apart. */
function decades(min, max) {
  const low = 10 ** Math.floor(Math.log10(min ?? 100));
  return [low, Math.max(100 * low, 10 ** Math.ceil(Math.log10(max ?? 1)))];
}

function powersOfTen(min, max) {
  const steps = Math.round(Math.log10(max / min));
  return Array.from({length: steps + 1}, (_, i) => max / 10 ** i).filter((_, i) => steps <= 4 || i % 2 === 0).reverse();
}

/** A line cannot show a value whose neighbours are both missing. */
function lonePoints({data}, series) {
  const values = data[series];
  return [...values.keys()].filter((i) => values[i] !== null && (values[i - 1] ?? values[i + 1] ?? null) === null);
}

function options(graph, verdict, nodes, place) {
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
    scales: {y: graph.isLogarithmic ? {distr: 3, range: (_, min, max) => decades(min, max)} : {range: (_, min, max) => [0, ceiling(max, graph)]}},
    axes: [
      {...axis, size: 24, space: 64, grid: {show: false}, incrs: [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * 60_000),
        values: (_, ticks) => ticks.map((tick) => time(tick).slice(0, 5))},
      {...axis, size: 54, grid: {stroke: colour('line'), width: 1},
        splits: (_, i, min, max) => (graph.isLogarithmic ? powersOfTen(min, max) : [0, max / 2, max]), filter: (_, ticks) => ticks,
        values: (_, ticks) => ticks.map((tick) => (tick ? graph.text(tick) : '0'))},
    ],
    series: [{}, ...nodes.map((node) => (
      {stroke: colour(`node-${colourOf(verdict, node.id)}`), width: 1.75, points: {show: false, filter: lonePoints, size: 4}}))],
    hooks: {
      init: [(plot) => plot.over.append(tip)],
      setCursor: [(plot) => showTip(tip, plot, graph, verdict, nodes)],
    },
  };
}

function showTip(tip, {cursor, data, over}, graph, verdict, nodes) {
  tip.hidden = cursor.idx === null || cursor.idx === undefined;
  if (tip.hidden) return;
  tip.classList.toggle('left', cursor.left > over.clientWidth / 2);
  tip.replaceChildren(h('p', time(data[0][cursor.idx])), ...nodes.map(({id}, i) => {
    const value = data[i + 1][cursor.idx];
    return h('p', h(`i.dot.node-${colourOf(verdict, id)}`), labelOf(verdict, id), h('strong', value === null ? '–' : graph.text(value)));
  }));
}
