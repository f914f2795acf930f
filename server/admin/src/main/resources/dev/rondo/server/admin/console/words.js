// Tells the words in the name of a key from random ids. A word that is not recognised is only masked, so the rules are strict.

/** Each letter, and the letters that often follow it in English. */
const PAIRS = new Set(`abcdfgiklmnprstuvwxyz baehijlorstuy cacehiklorstuy dabdegijlmoprsuvy eabcdefghijlmnopqrstuvwxy fadefilorstuy gaeghilmnorstuy
  habeilmnorstuy iabcdefgklmnoprstvxz jaeou kaefgilnopsuy labcdefiklmopstuvy mabeimnopsuy nabcdefgiklmnopqrstuvy oabcdfgijklmnoprstuvwxy
  padeghiloprstuy qu rabcdefgiklmnoprstuvwy sacefhiklmnopstuwy tacdefhilmoprstuwy uabcdefgilmnoprst vaeio waehilnors xaceipt yaceilmnopst zaeio`
  .split(/\s+/).flatMap(([first, ...others]) => others.map((next) => first + next)));

const ABBREVIATION = /^(?:[a-z]{1,2}|v\d{1,2}|cfg|cms|csrf|css|csv|html|https?|img|json|jwt|msg|oauth2|pdf|php|sms|sql|src|tmp|www|xml)$/;

/** A longer run of letters could be a whole id, so it must also end as long words do. */
const MAX_PLAIN_LENGTH = 11;
const ENDING = /^.{1,14}(?:[st]ion|ment|[ae]nce|ing|board|icate|abilit(?:y|ie))s?$/;

function isWord(word) {
  return /[aeiouy]/.test(word)
    && !/^[a-f]{8}/.test(word) // the start of a UUID
    && (word.length <= MAX_PLAIN_LENGTH || ENDING.test(word))
    && [...word.slice(1)].every((letter, i) => PAIRS.has(word[i] + letter));
}

/** Whether a text without separators consists of words, in lower case or in camel case. */
export function isName(text) {
  if (ABBREVIATION.test(text)) return true;
  const words = text.split(/(?=[A-Z])/);
  const minLength = text.length > MAX_PLAIN_LENGTH ? 4 : 3; // random letters often look like short words
  return words.every((word) => word.length >= minLength && /^[A-Z]?[a-z]+$/.test(word) && isWord(word.toLowerCase()));
}
