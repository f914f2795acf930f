// Keeps session ids off the screen and out of the address bar: an id is often all that a login needs.

import {h} from './dom.js';
import {isName} from './words.js';

const MIN_ID_LENGTH = 12;
const SHOWN_LENGTH = 4;
/** A base64 id can begin with a few letters and a separator. */
const MIN_PREFIX_LENGTH = 5;
const MAX_HANDLES = 1000;

let isRevealed = false;
const handles = new Map(); // by key, the least recently used first

/** The first part of a key is the application's name, such as PHPREDIS_SESSION, which need not be English. */
const APPLICATION = /^(?:[a-z]{1,15}(?:[_.-][a-z]{1,15})+|[A-Z]{1,15}(?:[_.-][A-Z]{1,15})+)_?$/;

/** E-mail addresses and codes such as abcd-efgh-ijkl identify a user, even if they begin with words. */
const PERSONAL = /@|(?<![a-z])(?:[a-z]{4}(?:-[a-z]{4}){2}|[a-z]{5}(?:-[a-z]{5}){2})(?![a-z])/i;

/** The words that a part begins with, and their separators. */
function leadingWords(part) {
  let words = '';
  for (const [step, text] of part.matchAll(/([^-_./|{}]*)(?:[-_./|{}]|$)/g)) {
    if (text && !isName(text)) break;
    words += step;
  }
  return words.length < MIN_PREFIX_LENGTH || PERSONAL.test(part) ? '' : words;
}

/** Keeps the leading words of a long part. The end of a short id is not shown, because it would be most of the id. */
function maskedPart(part) {
  if (part.length < MIN_ID_LENGTH) return part;
  const words = leadingWords(part);
  const id = part.slice(words.length);
  return id ? `${words}••••${id.length < MIN_ID_LENGTH ? '' : [...id].slice(-SHOWN_LENGTH).join('')}` : part;
}

const masked = (key) =>
  key.split(':').map((part, i) => (i === 0 && part !== key && APPLICATION.test(part) && !PERSONAL.test(part) ? part : maskedPart(part))).join(':');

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
