// A node's card on the overview, and its own page.

import {h} from './dom.js';
import {bytes, date, duration, short, whole} from './format.js';
import {drawGraphs, graphSections} from './graphs.js';
import {currentSamples, loadHistory} from './history.js';
import {badge, finding, heading, labelOf, nodeName, section, table} from './parts.js';

const STATES = {
  up: ['ok', 'Up'],
  joining: ['advice', 'Joining'],
  'catching-up': ['warning', 'Catching up'],
  silent: ['warning', 'Silent'],
  down: ['critical', 'Down'],
};

const millis = (micros) => `${(micros / 1000).toFixed(1)} ms`;
const sizeOrNone = (number) => (number === undefined ? '–' : bytes(number));
const nodeOf = (verdict, id) => verdict.nodes.find((node) => node.id === id);

export const nodePage = {
  title: 'Node',
  tab: '',
  periodMillis: 5000,
  load: loadHistory,
  drawn: ({verdict}, data, {id}) => drawGraphs(verdict, [nodeOf(verdict, id)]),
  view(overview, data, {id}) {
    const {verdict, figures} = overview;
    const node = nodeOf(verdict, id);
    if (!node) return heading('Node', 'The cluster has no such node. ', h('a', {href: '#/'}, 'Show all nodes'));
    const label = labelOf(verdict, id);
    const findings = verdict.findings.filter(({text}) => text.split(/[.,:;]?(?:\s|$)/).includes(label));
    return [
      heading(label,
        [node.dataCentre && `Data centre ${node.dataCentre}`, node.rack && `Rack ${node.rack}`].filter(Boolean).map((text) => `${text} · `),
        h('a', {href: `#/clients?node=${id}`}, 'Its clients'), ' · ', h('a', {href: `#/slow?node=${id}`}, 'Its slow commands')),
      card(overview, node, true),
      findings.length > 0 && section('Findings that name this node', '', h('ul.card.findings', findings.map((each) => finding(overview, each)))),
      graphSections(verdict, [node]),
      figures[id] && background(figures[id].background),
      figures[id]?.leases && verdict.nodes.length > 1 && section('Peers', 'As this node sees them', peers(verdict, node, figures[id])),
    ];
  },
};

function background({cpuPercent, jobs}) {
  const seconds = (all) => `${(all / 1000).toFixed(1)} s`;
  return section('Background work', `By priority, since the start. It may use ${cpuPercent} % of a CPU`, table([
    ['Job', (job) => job.name, 'main'],
    ['State', (job) => (job.isStarved ? badge('warning', 'Starved') : job.isWaiting ? badge('advice', 'Waiting') : '–')],
    ['CPU time', (job) => seconds(job.spentMillis), 'number'],
    ['Waited', (job) => seconds(job.waitedMillis), 'number'],
  ], jobs));
}

function peers(verdict, node, {hints, leases: {roundTripMicros}}) {
  const hintsFor = (peer) => hints.find((each) => each.target === peer.id) ?? {count: 0, bytes: 0};
  return table([
    ['Node', (peer) => nodeName(verdict, peer.id, true), 'main'],
    ['State', (peer) => badge(...STATES[peer.state])],
    ['Round trip', (peer) => (peer.id in roundTripMicros ? millis(roundTripMicros[peer.id]) : '–'), 'number'],
    ['Pending hints', (peer) => whole(hintsFor(peer).count), 'number'],
    ['Size of hints', (peer) => bytes(hintsFor(peer).bytes), 'number'],
  ], verdict.nodes.filter((peer) => peer !== node));
}

/** The round-trip time to the slowest peer; the tooltip has all peers. */
function peerLatency(verdict, microsById) {
  const all = verdict.nodes.filter((node) => node.id in microsById);
  return h('span', {title: all.map((node) => `${node.name ?? node.address}: ${millis(microsById[node.id])}`).join('\n')},
    all.length ? millis(Math.max(...all.map((node) => microsById[node.id]))) : '–');
}

/** @param isAlone on the node's own page, which has room for more figures */
export function card({verdict, figures}, node, isAlone = false) {
  const its = figures[node.id];
  const [sample] = currentSamples([node.id]);
  const figure = (name, value) => h('div', h('dt', name), h('dd', its ? value() : '–'));
  const share = its?.leases?.sharePercent ?? 100;
  return h(`div.card.node.${node.state}${isAlone ? '.alone' : ''}`,
    h('div.node-head', isAlone ? 'State' : nodeName(verdict, node.id, true), badge(...STATES[node.state])),
    h('p.details', node.name && node.address !== node.id && `${node.address} · `, node.id, its && ` · version ${its.version} · up ${duration(its.uptimeMillis)}`),
    h('dl',
      figure('Keys', () => short(its.keys)),
      figure('Data', () => bytes(its.storedBytes)),
      figure('Compression', () => its.disk.compressionPercent ? `${(its.disk.compressionPercent / 100).toFixed(1)} ×` : '–'),
      isAlone && figure('Data files', () => bytes(its.disk.dataBytes)),
      figure('Disk free', () => bytes(its.disk.freeBytes)),
      figure('Memory', () => sizeOrNone(sample?.residentBytes)),
      isAlone && figure('Memory limit', () => sizeOrNone(sample?.nodeMemoryBytes)),
      figure('Clients', () => short(its.clients)),
      its?.leases && [
        figure('Leases', () => whole(its.leases.held)),
        figure('Delay', () => `${its.leases.delayMillis} ms`),
        figure('Forwarded', () => node.forwardedPercent === undefined ? '–' : `${node.forwardedPercent} %`),
        figure('Hints', () => short(its.hints.reduce((sum, each) => sum + each.count, 0)
          + (its.leases.regions?.others ?? []).reduce((sum, other) => sum + other.hints, 0))),
        figure('Peer latency', () => peerLatency(verdict, its.leases.roundTripMicros)),
        its.leases.regions?.others.map((other) =>
          figure(`Lag behind ${other.name}`, () => other.isKnown ? `${(other.lagMillis / 1000).toFixed(1)} s` : 'unknown')),
      ]),
    its?.leases && (isAlone || share < 100) && h('p.details', `Accepts ${share} % of the leases that are due to it`),
    its && h('p.details', its.backupMillis ? `Last backup: ${date(its.backupMillis)}` : 'No backup'),
    h(`p.may-stop.${node.mayStop ? 'yes' : 'no'}`,
      node.state !== 'down' && h('strong', node.mayStop ? 'Safe to stop. ' : 'Do not stop. '),
      node.downSinceMillis && h('strong', `Down since ${date(node.downSinceMillis)}. `),
      node.state === 'down' ? 'The other nodes cannot reach it.' : node.reason));
}
