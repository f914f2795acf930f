// Numbers and times as text.

const WHOLE = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const SHORT = new Intl.NumberFormat('en', {notation: 'compact', maximumSignificantDigits: 3});
const ROUND = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});
const CLOCK = new Intl.DateTimeFormat('en-GB', {timeStyle: 'long'});
const DAY = new Intl.DateTimeFormat('en-GB', {day: 'numeric', month: 'short', year: 'numeric'});

export const whole = (number) => WHOLE.format(number);
export const short = (number) => SHORT.format(number);
export const percent = (share) => `${ROUND.format(share * 100)} %`;
export const count = (number, noun) => `${whole(number)} ${noun}${number === 1 ? '' : 's'}`;
export const time = (millis) => CLOCK.format(millis);
export const date = (millis) => `${DAY.format(millis)}, ${time(millis)}`;
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

function scaled(number, units) {
  const [size, unit] = units.findLast(([least]) => number >= least) ?? units[0];
  return `${ROUND.format(number / size)} ${unit}`;
}

export const bytes = (number) =>
  scaled(number, ['B', 'KB', 'MB', 'GB', 'TB', 'PB'].map((unit, i) => [1024 ** i, unit]));
export const micros = (number) => scaled(number, [[1, 'µs'], [1e3, 'ms'], [1e6, 's']]);

export function duration(millis) {
  const units = [[1e3, 's'], [6e4, 'min'], [36e5, 'h'], [864e5, 'd']];
  const [size, unit] = units.findLast(([least]) => millis >= least) ?? units[0];
  return `${Math.floor(millis / size)} ${unit}`;
}
