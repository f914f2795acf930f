// The first page: the verdict, its findings, the nodes and the graphs.

import {h} from './dom.js';
import {bytes, capital, date, duration, short} from './format.js';
import {drawGraphs, graphs, loadHistory} from './graphs.js';
import {addressed, badge, icon, nodeName, section} from './parts.js';

const STATES = {
  up: ['ok', 'Up'],
  joining: ['advice', 'Joining'],
  'catching-up': ['warning', 'Catching up'],
  silent: ['warning', 'Silent'],
  down: ['critical', 'Down'],
};

/** The summary is a word or two, a colon, and a sentence. */
const partsOf = (verdict) => verdict.summary.split(/: (.*)/s);

export const titleOf = (verdict) => partsOf(verdict)[0];

/** A flush may be intended, but the time to undo it is short. */
const isUrgent = (each) => each.severity !== 'advice' || each.finding === 'flush-undoable';

export const overviewPage = {
  title: 'Overview',
  periodMillis: 5000,
  load: loadHistory,
  drawn: drawGraphs,
  view(overview, history) {
    const {verdict} = overview;
    const advice = verdict.findings.filter((each) => !isUrgent(each));
    return [
      banner(overview),
      section('Nodes', '', nodes(overview)),
      section('Last hour', 'One line per node', graphs(history)),
      advice.length > 0 && section('Advice', '', h('ul.card.findings', advice.map((each) => finding(verdict, each)))),
    ];
  },
};

function banner({verdict, plan}) {
  const urgent = verdict.findings.filter(isUrgent);
  const up = verdict.nodes.filter((node) => node.state === 'up').length;
  return h(`section.card.verdict.${verdict.status}`, {'aria-label': 'Verdict'},
    h('div.summary',
      icon(verdict.status),
      h('div',
        h('h1', {id: 'verdict'}, titleOf(verdict)),
        h('p', capital(partsOf(verdict)[1]), ' ', plan && h('a', {href: '#/ring'}, `A ring change is in progress (${plan}).`))),
      h('p.tally', h('strong', `${up} of ${verdict.nodes.length}`), verdict.nodes.length === 1 ? 'node up' : 'nodes up')),
    urgent.length > 0 && h('ul.findings', urgent.map((each) => finding(verdict, each))));
}

function finding(verdict, {finding: name, severity, text, remedy, command}) {
  return h('li',
    icon(severity),
    h('div', h('p.found', text), h('p.remedy', remedy, ' ', command && h('code.command', addressed(verdict, command)))),
    h('span.check', {title: `The manual explains ${name} in docs/operating/DOCTOR.md`}, name));
}

function groups(items, keyOf) {
  const byKey = new Map();
  for (const item of items) byKey.set(keyOf(item), [...(byKey.get(keyOf(item)) ?? []), item]);
  return [...byKey];
}

/** The nodes arrive in the order of data centres and racks. */
function nodes(overview) {
  return groups(overview.verdict.nodes, (node) => node.dataCentre).map(([centre, members]) =>
    h('div.centre',
      centre && h('h3', `Data centre ${centre}`),
      h('ul.nodes', groups(members, (node) => node.rack).map(([rack, inRack]) => inRack.map((node, i) =>
        h(i ? 'li.same-rack' : 'li', members.some((each) => each.rack) && h('p.rack', rack ? `Rack ${rack}` : 'No rack'), card(overview, node)))))));
}

/** The round-trip time to the slowest peer; the tooltip has all peers. */
function peerLatency(verdict, microsById) {
  const millis = (micros) => `${(micros / 1000).toFixed(1)} ms`;
  const peers = verdict.nodes.filter((node) => node.id in microsById);
  return h('span', {title: peers.map((node) => `${node.name ?? node.address}: ${millis(microsById[node.id])}`).join('\n')},
    peers.length ? millis(Math.max(...peers.map((node) => microsById[node.id]))) : '–');
}

function card({verdict, figures}, node) {
  const its = figures[node.id];
  const figure = (name, value) => h('div', h('dt', name), h('dd', its ? value() : '–'));
  return h(`div.card.node.${node.state}`,
    h('div.node-head', nodeName(verdict, node.id), badge(...STATES[node.state])),
    h('p.details', node.name && node.address !== node.id && `${node.address} · `, node.id, its && ` · version ${its.version} · up ${duration(its.uptimeMillis)}`),
    h('dl',
      figure('Keys', () => short(its.keys)),
      figure('Data', () => bytes(its.storedBytes)),
      figure('Compression', () => its.disk.compressionPercent ? `${(its.disk.compressionPercent / 100).toFixed(1)} ×` : '–'),
      figure('Disk free', () => bytes(its.disk.freeBytes)),
      figure('Clients', () => short(its.clients)),
      its?.leases && [
        figure('Lease share', () => `${its.leases.sharePercent} %`),
        figure('Delay', () => `${its.leases.delayMillis} ms`),
        figure('Forwarded', () => node.forwardedPercent === undefined ? '–' : `${node.forwardedPercent} %`),
        figure('Hints', () => short(its.hints.reduce((sum, each) => sum + each.count, 0)
          + (its.leases.regions?.others ?? []).reduce((sum, other) => sum + other.hints, 0))),
        figure('Peer latency', () => peerLatency(verdict, its.leases.roundTripMicros)),
        its.leases.regions?.others.map((other) =>
          figure(`Lag behind ${other.name}`, () => other.isKnown ? `${(other.lagMillis / 1000).toFixed(1)} s` : 'unknown')),
      ]),
    its && h('p.details', its.backupMillis ? `Last backup: ${date(its.backupMillis)}` : 'No backup'),
    h(`p.may-stop.${node.mayStop ? 'yes' : 'no'}`,
      node.state !== 'down' && h('strong', node.mayStop ? 'Safe to stop. ' : 'Do not stop. '),
      node.downSinceMillis && h('strong', `Down since ${date(node.downSinceMillis)}. `),
      node.state === 'down' ? 'The other nodes cannot reach it.' : node.reason));
}
