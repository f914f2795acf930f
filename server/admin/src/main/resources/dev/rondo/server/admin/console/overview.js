// The first page: the verdict, its findings, the nodes and the graphs.

import {get} from './api.js';
import {h} from './dom.js';
import {capital, count} from './format.js';
import {drawGraphs, graphSections} from './graphs.js';
import {loadHistory} from './history.js';
import {basisOf, isComplete} from './keys.js';
import {card} from './node.js';
import {finding, icon, section} from './parts.js';

/** The summary is a word or two, a colon, and a sentence. */
const partsOf = (verdict) => verdict.summary.split(/: (.*)/s);

export const titleOf = (verdict) => partsOf(verdict)[0];

/** A flush may be intended, but the time to undo it is short. */
const isUrgent = (each) => each.severity !== 'advice' || each.finding === 'flush-undoable';

export const overviewPage = {
  title: 'Overview',
  periodMillis: 5000,
  load: async () => (await Promise.all([get('count'), loadHistory()]))[0].census,
  drawn: ({verdict}) => drawGraphs(verdict, verdict.nodes),
  view(overview, census) {
    const {verdict} = overview;
    const advice = verdict.findings.filter((each) => !isUrgent(each));
    return [
      banner(overview),
      section('Nodes', census?.slots > 0 && total(census), nodes(overview)),
      graphSections(verdict, verdict.nodes),
      advice.length > 0 && section('Advice', '', h('ul.card.findings', advice.map((each) => finding(overview, each)))),
    ];
  },
};

const total = (census) => h('span', {id: 'total'}, `${isComplete(census) ? '' : 'About '}${count(census.keys, 'key')} in all, ${basisOf(census)}`);

function banner(overview) {
  const {verdict, plan} = overview;
  const urgent = verdict.findings.filter(isUrgent);
  const up = verdict.nodes.filter((node) => node.state === 'up').length;
  return h(`section.card.verdict.${verdict.status}`, {'aria-label': 'Verdict'},
    h('div.summary',
      icon(verdict.status),
      h('div',
        h('h1', {id: 'verdict'}, titleOf(verdict)),
        h('p', capital(partsOf(verdict)[1]), ' ', plan && h('a', {href: '#/ring'}, `A ring change is in progress (${plan}).`))),
      h('p.tally', h('strong', `${up} of ${verdict.nodes.length}`), verdict.nodes.length === 1 ? 'node up' : 'nodes up')),
    urgent.length > 0 && h('ul.findings', urgent.map((each) => finding(overview, each))));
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
