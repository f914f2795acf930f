// The parts that several pages have.

import {h} from './dom.js';

const COLOURS = 8;

const ICONS = {
  ok: 'M5 12.5l4.5 4.5L19 7.5',
  warning: 'M12 5.5v8M12 18.4v.1',
  critical: 'M7 7l10 10M17 7L7 17',
  advice: 'M12 11v7M12 6.4v.1',
  unknown: 'M8.5 9a3.5 3.5 0 1 1 5 3.2c-1 .5-1.5 1.1-1.5 2.3M12 18.4v.1',
};

/** A round sign for a status or severity. Its shape says the same as its colour. */
export const icon = (kind) =>
  h(`svg.icon.${kind}`, {viewBox: '-3 -3 30 30', 'aria-hidden': true}, h('path', {d: ICONS[kind]}));

export const badge = (kind, text) => h(`span.badge.${kind}`, text);

/** The number of a node's colour, which is the same on all pages. */
export const colourOf = (verdict, id) => Math.max(0, verdict.nodes.findIndex((node) => node.id === id)) % COLOURS;

export function labelOf(verdict, id) {
  const node = verdict.nodes.find((each) => each.id === id);
  return node?.name ?? node?.address ?? id;
}

/** Adds the address of the node that serves the console, and the options for its login, to a command that asks a node. */
function addressed({verdict, commandOptions}, command) {
  const [, host, port] = /^\[?(.*?)]?:(\d+)$/.exec(verdict.nodes.find((node) => node.id === verdict.self).address) ?? [];
  return host && /^rondo (?!server|plan)/.test(command) ? [command, '--host', host, '--port', port, ...commandOptions].join(' ') : command;
}

export function finding(overview, {finding: name, severity, text, remedy, command}) {
  return h('li',
    icon(severity),
    h('div', h('p.found', text), h('p.remedy', remedy, ' ', command && h('code.command', addressed(overview, command)))),
    h('span.check', {title: `The manual explains ${name} in docs/operating/DOCTOR.md`}, name));
}

/** A link to the node's page. A table repeats it in each row, so by default the Tab key skips it. */
export const nodeName = (verdict, id, isTabStop = false) =>
  h('a.node-name', {href: `#/node?id=${id}`, tabindex: !isTabStop && -1}, h(`i.dot.node-${colourOf(verdict, id)}`), labelOf(verdict, id));

export const heading = (title, ...explanation) => h('div.heading', h('h1', title), h('p', explanation));

export const section = (title, aside, ...contents) =>
  h('section', h('div.section-head', h('h2', title), aside && h('div.aside', aside)), contents);

export const empty = (text) => h('p.card.empty', text);

export const notice = (kind, ...text) => h(`p.notice.${kind}`, {role: 'alert'}, icon(kind), h('span', text));

export const bar = (share, label) =>
  h('progress', {max: 1, value: Math.min(1, share).toFixed(3), 'aria-label': label});

/** Says which nodes are not part of a page. */
export const withoutNodes = (verdict, ids) =>
  ids.length > 0 && notice('warning', `No answer from ${ids.map((id) => labelOf(verdict, id)).join(', ')}.`);

/**
 * A table, which becomes a list on a narrow screen.
 *
 * @param columns each [title, cell of a row, class]
 */
export function table(columns, rows) {
  const cell = (tag, kind) => (kind ? `${tag}.${kind}` : tag);
  return h('div.card.table',
    h('table',
      h('thead', h('tr', columns.map(([title, , kind]) => h(cell('th', kind), {scope: 'col'}, title)))),
      h('tbody', rows.map((row) =>
        h('tr', columns.map(([title, of, kind]) => h(cell('td', kind), {'data-title': title}, of(row))))))));
}

/** A figure, with a bar that compares it with the largest. */
export const measure = (share, text) => h('span.measure', bar(share, 'Compared with the first'), h('span', text));

/** The rows that each node has reported, or only one node, with the node's id. */
export const rowsOf = ({answers}, pick, only) =>
  Object.entries(answers).filter(([node]) => !only || node === only).flatMap(([node, answer]) => pick(answer).map((row) => ({...row, node})));
