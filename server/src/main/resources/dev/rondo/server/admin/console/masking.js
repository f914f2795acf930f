// Keeps session ids off the screen and out of the address bar: an id is often all that a login needs.

import {h} from './dom.js';

const MIN_ID_LENGTH = 12;
const SHOWN_LENGTH = 4;
const MAX_HANDLES = 1000;

let isRevealed = false;
const handles = new Map(); // by key, the least recently used first

/** Masks each long part between colons, except for a prefix of words such as PHPREDIS_SESSION. */
function masked(key) {
  const isId = (part, i) => part.length >= MIN_ID_LENGTH && !(i === 0 && part !== key && /^[a-z]+([_.-][a-z]+)+_?$/i.test(part));
  return key.split(':').map((part, i) => (isId(part, i) ? `••••${[...part].slice(-SHOWN_LENGTH).join('')}` : part)).join(':');
}

export const shownKey = (key) => (isRevealed ? key : masked(key)) || '""';

function toggle() {
  isRevealed = !isRevealed;
  dispatchEvent(new Event('redraw'));
}

export const revealButton = () => h('button.quiet', {id: 'reveal', onclick: toggle}, isRevealed ? 'Mask ids' : 'Reveal ids');

/** The fields that name a key in an address. A key with an id gets a handle, which lasts until a reload. */
export function fieldsOf(key) {
  if (masked(key) === key) return {key};
  const handle = handles.get(key) ?? Math.random().toString(36).slice(2);
  handles.delete(key);
  handles.set(key, handle);
  if (handles.size > MAX_HANDLES) handles.delete(handles.keys().next().value);
  return {handle};
}

/** The key that such fields name; undefined if the handle is unknown. */
export const keyOf = ({key, handle}) => key ?? [...handles].find(([, each]) => each === handle)?.[0];
