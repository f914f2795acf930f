// The events, the slow commands and the clients of all nodes.

import {get} from './api.js';
import {h} from './dom.js';
import {count, date, duration, micros, whole} from './format.js';
import {revealButton, shownKey} from './masking.js';
import {empty, heading, labelOf, nodeName, rowsOf, section, table, withoutNodes} from './parts.js';

const MAX_ROWS = 100;
const FEW_ROWS = 10;

const command = (name) => h('code', name.toUpperCase().replace('|', ' ') || '–');
const client = (address, name) => h('span.client', name ? [h('span.name', name), h('small', address)] : address || '–');

/** An event names its node by name or by id, and the node may have left. */
function recorder(verdict, name) {
  const node = verdict.nodes.find((each) => each.id === name || each.name === name);
  return node ? nodeName(verdict, node.id) : name;
}

const onlyNode = (verdict, id, page) =>
  id && [` Only ${labelOf(verdict, id)} is listed. `, h('a', {href: `#/${page}`}, 'Show all nodes'), ' '];

export const eventsPage = {
  title: 'Events',
  periodMillis: 2000,
  load: () => get('events'),
  view: ({verdict}, data) => [
    heading('Events', 'Starts, shutdowns and failures of nodes, ring changes, flushes, and changes to settings and users.'),
    data && section('Latest', 'Newest first', data.events.length
      ? table([
        ['Event', (row) => (row.user ? h('code', row.text) : row.text), 'main'],
        ['Time', (row) => date(row.timeMillis)],
        ['User', (row) => h('span.name', row.user ?? '–')],
        ['Recorded by', (row) => recorder(verdict, row.node)],
      ], data.events)
      : empty('No events have been recorded.')),
  ],
};

/** One line for each command, the most frequent first. */
function summary(rows) {
  const kinds = [...new Set(rows.map((row) => row.command))].map((name) => rows.filter((row) => row.command === name));
  return h('div.card.change.ruled', kinds.sort((a, b) => b.length - a.length).map((same) =>
    h('p', command(same[0].command), h('span', `${count(same.length, 'time')}, up to ${micros(Math.max(...same.map((row) => row.micros)))}`))));
}

export const slowPage = {
  title: 'Slow commands',
  periodMillis: 5000,
  load: () => get('slow'),
  view({verdict}, data, {node}) {
    const rows = data && rowsOf(data, (answer) => answer.commands, node).sort((a, b) => b.timeMillis - a.timeMillis).slice(0, MAX_ROWS);
    return [
      heading('Slow commands', 'Commands that took longer than ', h('code', 'slowlog-log-slower-than'),
        '. Only their first keys are shown, if you have permission to read them; other arguments are hidden. ', onlyNode(verdict, node, 'slow'), revealButton()),
      data && withoutNodes(verdict, data.missing),
      data && rows.length > FEW_ROWS && section('By command', '', summary(rows)),
      data && section('Latest', 'Newest first', rows.length
        ? table([
          ['Command', (row) => [command(row.command), row.keys.map((key) => [' ', h('span.key', shownKey(key))])], 'main'],
          ['Duration', (row) => micros(row.micros), 'number'],
          ['Spent in', (row) => Object.entries(row.stages ?? {}).filter(([, spent]) => spent > row.micros / 10)
            .sort((a, b) => b[1] - a[1]).map(([stage, spent]) => `${stage} ${micros(spent)}`).join(', ')],
          ['Time', (row) => date(row.timeMillis)],
          ['Node', (row) => nodeName(verdict, row.node)],
          ['Client', (row) => client(row.client, row.clientName)],
        ], rows)
        : empty('The slow log is empty.')),
    ];
  },
};

export const clientsPage = {
  title: 'Clients',
  periodMillis: 5000,
  load: () => get('clients'),
  view({verdict}, data, {node}) {
    const rows = data && rowsOf(data, (answer) => answer.clients, node).sort((a, b) => b.commands - a.commands).slice(0, MAX_ROWS);
    const connected = data && rowsOf(data, (answer) => [answer], node).reduce((sum, answer) => sum + answer.connected, 0);
    return [
      heading('Clients', node ? 'Client connections.' : 'Client connections on all nodes.', onlyNode(verdict, node, 'clients')),
      data && withoutNodes(verdict, data.missing),
      data && section(count(connected, 'connection'), connected > rows.length ? `The ${rows.length} busiest` : 'Busiest first', rows.length
        ? table([
          ['Client', (row) => client(row.address, row.name), 'main'],
          ['Node', (row) => nodeName(verdict, row.node)],
          ['User', (row) => h('span.name', row.user)],
          ['Library', (row) => h('span.name', row.library || '–')],
          ['Last command', (row) => command(row.lastCommand)],
          ['Commands', (row) => whole(row.commands), 'number'],
          ['Idle', (row) => duration(row.idleMillis), 'number'],
          ['Age', (row) => duration(row.ageMillis), 'number'],
        ], rows)
        : empty('No clients are connected.')),
    ];
  },
};
