// Chooses the page, and keeps it and the verdict up to date.

import {clientsPage, eventsPage, slowPage} from './activity.js';
import {Failure, forgetLogin, get, getOverview, logOut} from './api.js';
import {h, render} from './dom.js';
import {time} from './format.js';
import {keyPage, keysPage} from './keys.js';
import {loginPage} from './login.js';
import {nodePage} from './node.js';
import {overviewPage, titleOf} from './overview.js';
import {empty, heading, icon, notice} from './parts.js';
import {ringPage} from './ring.js';

const VERDICT_MILLIS = 1500;
const HIDDEN_MILLIS = 10_000;
const UNAUTHORIZED = 401;

/** Each page has a title, load(fields) and view(overview, data, fields), and is loaded every periodMillis. */
const PAGES = new Map([
  ['', overviewPage], ['ring', ringPage], ['keys', keysPage], ['key', keyPage], ['slow', slowPage], ['clients', clientsPage],
  ['events', eventsPage], ['node', nodePage],
]);
const TABS = ['', 'ring', 'keys', 'slow', 'clients', 'events'];

const top = document.getElementById('top');
const main = document.getElementById('page');

let session; // the state of the login
let overview; // the latest answer with the verdict
let answeredAt;
let silence; // why the latest request for it failed
let route; // the page that is shown, with its data

function routeOf(hash) {
  const [, name, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash);
  return {name, page: PAGES.get(name) ?? overviewPage, fields: Object.fromEntries(new URLSearchParams(query))};
}

const needsLogin = () => session && (!session.user || route.name === 'login');

function draw() {
  const status = silence || !overview ? 'unknown' : overview.verdict.status;
  const verdict = status === 'unknown' ? 'No answer' : titleOf(overview.verdict);
  const title = needsLogin() ? 'Log in · Rondo' : `${verdict} · ${route.page.title} · Rondo`;
  if (document.title !== title) document.title = title;
  render(top, header(status, verdict));
  main.classList.toggle('stale', Boolean(silence));
  render(main, h('div.notices', silence && notice('critical', silence.message, ' ',
    overview && `This is the state at ${time(answeredAt)}. `, 'You can open the console on any other node.')),
  h('div.contents', {id: needsLogin() ? 'login' : `page-${route.name}`}, contents()));
  if (overview && !needsLogin()) route.page.drawn?.(overview, route.data, route.fields);
}

function header(status, verdict) {
  const current = route.page.tab ?? route.name;
  return h('div.bar',
    h('a.brand', {href: '#/'}, h('img', {src: 'logo.svg', alt: ''}), 'Rondo'),
    !needsLogin() && (overview || silence) && [
      h('nav', {'aria-label': 'Pages'}, TABS.map((name) =>
        h('a', {href: `#/${name}`, 'aria-current': name === current && 'page'}, PAGES.get(name).title))),
      h(`a.pill.${status}`, {href: '#/', id: 'status'}, icon(status), h('span', {role: 'status'}, verdict)),
      session?.isLoggedIn && h('button.quiet', {onclick: leave}, `Log out (${session.user})`),
    ]);
}

function contents() {
  const {page, data, failure, fields} = route;
  if (needsLogin()) return loginPage(session, () => restart(route.name === 'login' ? '#/' : location.hash));
  if (!overview) return !silence && empty('Loading…');
  if (page.showsFailure || !failure) return page.view(overview, data, fields, failure);
  return [heading(page.title), notice('warning', failure.message, ' ', h('a', {href: '#/login'}, 'Log in as another user'))];
}

/** Loading the page again drops all that the former user could see. */
function restart(hash) {
  history.replaceState(null, '', hash || '#/');
  location.reload();
}

async function leave() {
  await logOut().finally(() => restart('#/'));
}

/** Repeats a step while it returns true, less often in a hidden tab. */
async function repeat(millis, step) {
  for (let began = performance.now(); await step(); began = performance.now()) {
    const left = (document.hidden ? HIDDEN_MILLIS : millis) - (performance.now() - began);
    await new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        document.removeEventListener('visibilitychange', wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.max(left, millis / 4));
      document.addEventListener('visibilitychange', wake);
    });
  }
}

/** Draws only if the verdict has changed: the figures of the nodes wait for the page's own period. */
async function askVerdict() {
  const shown = () => JSON.stringify([session, overview?.verdict, silence?.message]);
  const before = shown();
  try {
    const isFirst = !session;
    session ??= await get('session');
    if (session.whyEnded) forgetLogin();
    if (session.user) {
      if (isFirst) follow(route);
      overview = await getOverview();
      answeredAt = Date.now();
    }
    silence = undefined;
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure;
    if (failure.status === UNAUTHORIZED) restart(location.hash);
    silence = failure;
  }
  if (shown() !== before) draw();
  return !session || session.user;
}

/** Loads the data of a page for as long as it is shown. */
function follow(shown) {
  repeat(shown.page.periodMillis, async () => {
    if (shown !== route) return false;
    try {
      shown.data = await shown.page.load(shown.fields);
      shown.failure = undefined;
    } catch (failure) {
      if (!(failure instanceof Failure)) throw failure;
      const isRefused = failure.status >= 400 && failure.status < 500;
      if (isRefused) Object.assign(shown, {failure, data: undefined});
    }
    draw();
    return true;
  });
}

addEventListener('hashchange', () => {
  route = routeOf(location.hash);
  if (session?.user) follow(route);
  draw();
  scrollTo(0, 0);
  main.focus({preventScroll: true});
});

addEventListener('resize', draw);
addEventListener('redraw', draw);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);

route = routeOf(location.hash);
repeat(VERDICT_MILLIS, askVerdict);
