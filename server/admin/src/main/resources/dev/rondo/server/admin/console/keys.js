// The prefixes, the hot and the large keys, and the page of one key.

import {get} from './api.js';
import {h} from './dom.js';
import {bytes, capital, count, date, duration, percent, short, whole} from './format.js';
import {fieldsOf, keyOf, revealButton, shownKey} from './masking.js';
import {badge, empty, heading, measure, nodeName, notice, rowsOf, section, table, withoutNodes} from './parts.js';

const MAX_ROWS = 25;
const SLOTS = 16384;
const FORBIDDEN = 403;
const STATES = {live: 'ok', unreadable: 'critical'};

const addressOf = (key, database) => `#/key?${new URLSearchParams({...fieldsOf(key), database})}`;

const keyLink = (key, database = 0) => h('a.key', {href: addressOf(key, database)}, shownKey(key));

function search({key = '', database = 0}) {
  function submit(event) {
    event.preventDefault();
    const fields = event.target.elements;
    location.hash = addressOf(fields.key.value, fields.database.value);
    event.target.reset();
  }
  return h('form.search', {role: 'search', onsubmit: submit},
    h('label.wide', 'Key', h('input', {name: 'key', value: shownKey(key) === key ? key : '', autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false'})),
    h('label', 'Database', h('input', {name: 'database', value: database, type: 'number', min: 0})),
    h('button', 'Show replicas'));
}

/** The first rows by a field. Several nodes may report a key; merge gives its figure from two of theirs. */
function ranking(rows, field, merge) {
  const byKey = new Map();
  for (const row of rows.toSorted((a, b) => b[field] - a[field])) {
    const id = `${row.database} ${row.key}`;
    const first = byKey.get(id);
    byKey.set(id, first ? {...first, [field]: merge(first[field], row[field])} : row);
  }
  return [...byKey.values()].sort((a, b) => b[field] - a[field] || (a.key < b.key ? -1 : 1)).slice(0, MAX_ROWS);
}

export const isComplete = ({slots}) => slots === SLOTS;

/** How a census came about, as a phrase in lower case. */
export const basisOf = (census) => (isComplete(census)
  ? `counted ${duration(census.ageMillis)} ago`
  : `estimated from ${percent(Math.min(0.99, Number((census.slots / SLOTS).toPrecision(2))))} of the slots`);

function prefixes({census, readsAll}) {
  const rows = census.rows.slice(0, MAX_ROWS);
  const hasLonger = (row) => census.rows.some((other) => other !== row && other.database === row.database && other.prefix.startsWith(row.prefix));
  const figure = (row, field, text) => (isComplete(census)
    ? text(row.counted[field])
    : [`about ${text(row.estimated[field])}`, h('small', ` (${text(row.counted[field])} counted)`)]);
  return section('Prefixes', [census.rows.length > rows.length && `The ${rows.length} largest. `, capital(basisOf(census))],
    rows.length
      ? table([
        ['Prefix', (row) => [h('span.key.prefix', `${row.prefix}*`), hasLonger(row) && h('small', ' all others')], 'main'],
        ['Database', (row) => row.database, 'number'],
        ['Keys', (row) => figure(row, 'keys', short), 'number'],
        ['Large keys', (row) => whole(row.largeKeys), 'number'],
        ['Without TTL', ({estimated}) => percent(Math.round(100 * estimated.withoutTtl / estimated.keys) / 100), 'number'],
        ['Average size', ({estimated}) => bytes(estimated.bytes / estimated.keys), 'number'],
        ['Size', (row) => measure(row.estimated.bytes / rows[0].estimated.bytes, figure(row, 'bytes', bytes))],
      ], rows)
      : empty(!isComplete(census) ? 'Counting…' : readsAll ? 'There are no keys.' : 'No prefix has keys that you may read.'),
    !isComplete(census) && h('p.footnote', 'Until all slots are counted, large keys may be missing, ',
      'and a prefix with few keys or with one hash tag may be far off.'));
}

function withoutLargeKeys({census, readsAll}) {
  if (!isComplete(census)) return 'None was found so far.';
  if (!readsAll) return 'None of the largest keys is one that you may read.';
  return census.rows.some((row) => row.largeKeys > 0)
    ? 'The large keys that were counted are gone, or their names are longer than 1 KB.'
    : 'No value is 64 KB or larger.';
}

function lists(verdict, [groups, data]) {
  const hot = ranking(rowsOf(data, (answer) => answer.hot), 'operations', (a, b) => a + b);
  const large = ranking(rowsOf(data, (answer) => answer.large), 'bytes', Math.max);
  const key = [['Key', (row) => keyLink(row.key, row.database), 'main'], ['Database', (row) => row.database, 'number']];
  const ranked = (rows, field, text) => (row) => measure(row[field] / rows[0][field], text(row[field]));
  return [
    withoutNodes(verdict, [...new Set([...data.missing, ...groups.missing])]),
    prefixes(groups),
    section('Hot keys', 'Estimated over about the last minute', hot.length
      ? table([...key, ['Busiest on', (row) => nodeName(verdict, row.node)], ['Requests per second', ranked(hot, 'operations', whole)]], hot)
      : empty('No key receives more requests than the others.')),
    section('Large keys', isComplete(groups.census) ? 'The largest values of 64 KB or more' : 'The search is not complete', large.length
      ? table([...key, ['Type', (row) => row.type], ['Elements', (row) => whole(row.elements), 'number'], ['Size', ranked(large, 'bytes', bytes)]], large)
      : empty(withoutLargeKeys(groups))),
  ];
}

const refusal = (failure) => failure
  && notice('warning', failure.message, ' ', failure.status === FORBIDDEN && h('a', {href: '#/login'}, 'Log in as another user'));

export const keysPage = {
  title: 'Keys',
  periodMillis: 5000,
  showsFailure: true,
  // The census comes first, because it finds the large keys.
  load: async () => [await get('prefixes'), await get('keys')],
  view: ({verdict}, data, fields, failure) => [
    heading('Keys', 'Only keys that you have permission to read are listed. Enter a non-printable byte as \\xNN, and a backslash as \\\\. ', revealButton()),
    search({}),
    refusal(failure),
    data && lists(verdict, data),
  ],
};

function replicas(verdict, {slot, replicas: ids, agreement, copies}) {
  const moment = (field) => ({fields}) => (fields?.[field] >= 0 ? date(fields[field]) : '–');
  const state = ({fields}) => (fields ? badge(STATES[fields.state] ?? 'unknown', capital(fields.state ?? 'absent')) : badge('warning', 'No answer'));
  const versions = ids.map((id) => copies[id]?.fields?.version).filter(Boolean);
  const letter = (clock) => String.fromCharCode(65 + [...new Set(versions)].indexOf(clock));
  const version = (clock) => h('details.version',
    h('summary', `${letter(clock)}, on ${versions.filter((each) => each === clock).length} of ${ids.length}`), h('code', clock));
  const kind = /differ|answer/.test(agreement) ? 'warning' : /agree/.test(agreement) ? 'ok' : 'advice';
  return [
    notice(kind, `${capital(agreement)}.`, /differ/.test(agreement)
      && [' This is normal while a write is in flight. If it persists, run ', h('code', 'rondo repair'), '.']),
    section(`Replicas of slot ${slot}`, 'The primary is listed first. Identical versions have the same letter', table([
      ['Node', ({id}) => nodeName(verdict, id), 'main'],
      ['State', state],
      ['Type', ({fields}) => fields?.type ?? '–'],
      ['Size', ({fields}) => (fields?.type ? bytes(fields.bytes) : '–'), 'number'],
      ['Created', moment('created')],
      ['Modified', moment('changed')],
      ['Expires', moment('expires')],
      ['Version', ({fields}) => (fields?.version ? version(fields.version) : '–')],
    ], ids.map((id) => ({id, ...copies[id]})))),
  ];
}

export const keyPage = {
  title: 'Key',
  tab: 'keys',
  periodMillis: 2000,
  showsFailure: true,
  load: (fields) => keyOf(fields) !== undefined && get('key', {key: keyOf(fields), database: fields.database ?? 0}),
  view({verdict}, data, fields, failure) {
    const key = keyOf(fields);
    return [
      key === undefined
        ? heading('Key', 'The URL does not contain the key. Enter the key again.')
        : heading(h('span.key', shownKey(key)), 'The version of this key on each replica. The value is never shown. ', revealButton()),
      search({...fields, key}),
      refusal(failure),
      data && replicas(verdict, data),
    ];
  },
};
