// The ring as a picture, and the progress of its changes and of repair.

import {get} from './api.js';
import {h} from './dom.js';
import {bytes, capital, count, duration, percent, whole} from './format.js';
import {badge, bar, colourOf, empty, heading, nodeName, section, table} from './parts.js';

const SLOTS = 16_384;
const OUTER = 186;
const INNER = [160, 104]; // the radii between which the replicas are drawn

const sizeOf = (run) => run.last - run.first + 1;
const slotsOf = (runs) => runs.reduce((slots, run) => slots + sizeOf(run), 0);
const kindOf = (run) => (run.spare < 0 ? 'critical' : run.spare === 0 ? 'warning' : 'ok');
const MEANINGS = {ok: 'one more may fail', warning: 'none to spare', critical: 'no quorum'};

export const ringPage = {
  title: 'Ring',
  periodMillis: 2000,
  load: () => get('ring'),
  view(overview, ring) {
    return [
      heading('Ring', 'Each key belongs to one of 16,384 slots. The outer band shows how many replicas of a slot are live, '
        + 'and the inner bands show the nodes that store them, starting with the primary.'),
      ring && !ring.runs.length && empty('This node has no ring yet.'),
      ring?.runs.length > 0 && h('div.ring',
        h('div.card.picture', picture(overview.verdict, ring)),
        h('div',
          section('Slots by live replicas', '', levels(ring)),
          section('Slots by node', '', owners(overview.verdict, ring)),
          section('Ring change', '', change(overview)))),
      section('Repair', 'Anti-entropy repair compares the replicas in the background', repair(overview)),
    ];
  },
};

function point(slot, radius) {
  const angle = (2 * Math.PI * slot) / SLOTS;
  return `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
}

/** One path for each class, with the arcs of all runs that have it. */
function band(runs, radius, width, classOf) {
  const paths = new Map();
  runs.forEach((run, i) => {
    const kind = classOf(run);
    if (!kind) return;
    const start = i > 0 && classOf(runs[i - 1]) === kind ? '' : `M${point(run.first, radius)}`;
    // in two halves, because an arc cannot end where it begins
    const arcs = [run.first + sizeOf(run) / 2, run.last + 1].map((to) => `A${radius} ${radius} 0 0 1 ${point(to, radius)}`);
    paths.set(kind, (paths.get(kind) ?? '') + start + arcs.join(''));
  });
  return [...paths].map(([kind, d]) => h(`path.${kind}`, {d, 'stroke-width': width}));
}

function picture(verdict, {nodes, runs}) {
  const depth = Math.max(...runs.map((run) => run.replicas.length));
  const step = Math.min(18, (INNER[0] - INNER[1]) / depth);
  const classes = nodes.map((id) =>
    (verdict.nodes.find((node) => node.id === id)?.state === 'down' ? 'gone' : `node-${colourOf(verdict, id)}`));
  const served = slotsOf(runs.filter((run) => run.spare >= 0));
  return h('svg', {viewBox: '-204 -204 408 408', role: 'img', 'aria-label': `${whole(served)} of 16,384 slots have a quorum`},
    band(runs, OUTER, 22, kindOf),
    Array.from({length: depth}, (_, rank) => band(runs, INNER[0] - rank * step, step * 0.7, (run) => classes[run.replicas[rank]])),
    h('text.large', {y: 4}, whole(served)),
    h('text', {y: 28}, 'slots have a quorum'));
}

function levels({runs}) {
  const most = Math.max(...runs.map((run) => run.replicas.length));
  const rows = Array.from({length: most + 1}, (_, i) => most - i).flatMap((live) =>
    Object.keys(MEANINGS).map((kind) => ({live, kind, slots: slotsOf(runs.filter((run) => run.live === live && kindOf(run) === kind))})));
  return table([
    ['Live replicas', ({live, kind}) => [`${live} `, badge(kind, MEANINGS[kind])]],
    ['Slots', ({slots}) => whole(slots), 'number'],
    ['Share', ({slots}) => percent(slots / SLOTS), 'number'],
  ], rows.filter(({slots}) => slots > 0));
}

function owners(verdict, {nodes, runs}) {
  const isDown = (id) => verdict.nodes.some((node) => node.id === id && node.state === 'down');
  return table([
    ['Node', (i) => [nodeName(verdict, nodes[i]), ' ', isDown(nodes[i]) && badge('critical', 'Down')]],
    ['As primary', (i) => whole(slotsOf(runs.filter((run) => run.replicas[0] === i))), 'number'],
    ['Total', (i) => whole(slotsOf(runs.filter((run) => run.replicas.includes(i)))), 'number'],
  ], [...nodes.keys()]);
}

function change({verdict, figures, plan}) {
  if (!plan) return empty('No node is joining or leaving.');
  const moves = Object.values(figures).map((its) => its.move).filter(Boolean);
  const done = moves.reduce((slots, move) => slots + move.slotsDone, 0);
  const all = moves.reduce((slots, move) => slots + move.slots, 0);
  const stuck = verdict.findings.find((each) => each.finding === 'ring-change-stuck');
  return h('div.card.change',
    h('p', h('strong', capital(plan)), h('span', all ? `${whole(done)} of ${count(all, 'slot')} moved` : 'No slots are moving')),
    bar(all ? done / all : 0, 'Slots moved'),
    Object.entries(figures).filter(([, {move}]) => move?.bytes && move.slots).map(([id, {move}]) =>
      h('p', nodeName(verdict, id), h('span', `${bytes(move.bytes)} received`, move.slotsDone > 0 && rest(move)))),
    stuck && h('p.stuck', stuck.text));
}

function rest({slots, slotsDone, bytes: received, millis}) {
  const factor = (slots - slotsDone) / slotsDone;
  return `; about ${bytes(received * factor)} and ${duration(millis * factor)} left`;
}

function repair({verdict, figures}) {
  const rows = verdict.nodes.map(({id}) => ({id, ...figures[id]?.repair})).filter((row) => row.intervalMillis);
  if (!rows.length) return empty('A single node has no replicas to compare.');
  return table([
    ['Node', ({id}) => nodeName(verdict, id)],
    ['Progress', ({slots, slotsDone}) => (slots ? h('span.measure', bar(slotsDone / slots, 'Slots compared'), `${whole(slotsDone)} of ${whole(slots)}`) : 'Idle')],
    ['Schedule', ({isUrgent, intervalMillis}) => (isUrgent ? 'Full speed' : `Every ${duration(intervalMillis)}`)],
    ['Since last pass or startup', ({ageMillis}) => duration(ageMillis), 'number'],
    ['Inconsistent keys found', ({differences}) => whole(differences), 'number'],
  ], rows);
}
