// The entry point: login, navigation and the sidebar. Each folder uses only those before it: lib, ui, actions, pages.
import { $, fill, h } from './lib/dom.js';
import { allows, call, emit, get, on, session } from './lib/api.js';
import { dateTime } from './lib/format.js';
import { connect, disconnect, live, loadBrokers } from './lib/live.js';
import { View } from './ui/view.js';
import { button, empty, heading, link, note, pill, toast } from './ui/widgets.js';
import { brokerPage } from './pages/broker.js';
import { HEALTH, clusterPage } from './pages/cluster.js';
import { groupPage } from './pages/group.js';
import { groupsPage } from './pages/groups.js';
import { loginPage } from './pages/login.js';
import { metadataPage } from './pages/metadata.js';
import { schemasPage, subjectPage } from './pages/schemas.js';
import { topicPage } from './pages/topic.js';
import { topicsPage } from './pages/topics.js';

/** @param {View} view @param {string} [name] */
const mirrorsPage = (view, name) => [heading(name ?? 'Mirrors', name && link('#/mirrors', 'Mirrors')),
  view.lazy(async () => (await import('./pages/mirrors.js')).mirrorsPage(view, name))];

const activityPage = (view, title, page, tab) =>
  [heading(title), view.lazy(async () => (await import('./pages/activity.js'))[page](view, tab))];

// The title, the icon, the page, and the page of one item.
const PAGES = new Map(Object.entries({
  cluster: ['Cluster', 'M2 2h12v5H2zM2 9h12v5H2zM4.5 4.5h1M4.5 11.5h1', clusterPage, brokerPage],
  topics: ['Topics', 'M2 4h12M2 8h8M2 12h10', topicsPage, topicPage],
  groups: ['Groups', 'M6 2h4v4H6zM2 10h4v4H2zM10 10h4v4h-4zM4 10l4-4 4 4', groupsPage, groupPage],
  clients: ['Clients', 'M3 3h10v7H3zM1 13h14', (view, tab) => activityPage(view, 'Clients', 'clientsPage', tab)],
  events: ['Events', 'M1 8h3l2-5 4 10 2-5h3', view => activityPage(view, 'Events', 'eventsPage')],
  schemas: ['Schemas', 'M6 2H4v4L2 8l2 2v4h2M10 2h2v4l2 2-2 2v4h-2', schemasPage, subjectPage],
  transactions: ['Transactions', 'M2 5h12l-3-3M14 11H2l3 3', view => [heading('Transactions'),
    view.lazy(async () => (await import('./pages/transactions.js')).transactionsPage(view))]],
  mirrors: ['Mirrors', 'M8 1v14M5 4v8l-4-4zM11 4v8l4-4z', mirrorsPage],
  backups: ['Backups', 'M2 3h12v3H2zM3 6v7h10V6M6.5 9h3',
    view => [heading('Backups'), view.lazy(async () => (await import('./pages/backups.js')).backupsPage(view))]],
  security: ['Security', 'M3 7h10v7H3zM5 7V5a3 3 0 016 0v2', (view, ...rest) => [heading('Security'),
    view.lazy(async () => (await import('./pages/security.js')).securityPage(view, ...rest))]],
  balance: ['Balance', 'M3 14V6M8 14V3M13 14V8M1 14h14',
    view => [heading('Balance'), view.lazy(async () => (await import('./pages/balance.js')).balancePage(view))]],
  operations: ['Dead letters', 'M2 3h12v10H2zM2 4l6 5 6-5', view => [heading('Dead letters'),
    view.lazy(async () => (await import('./pages/operations.js')).deadLettersPage(view))]],
  metadata: ['Metadata log', 'M3 2h10v12H3zM6 6h4M6 10h4', metadataPage],
}));
const MENU = {
  Monitoring: ['cluster', 'events', 'metadata'],
  Data: ['topics', 'schemas', 'operations'],
  Applications: ['groups', 'clients', 'transactions'],
  Administration: ['balance', 'mirrors', 'backups', 'security'],
};
const root = document.documentElement;
let view = null;

const isLoggedIn = () => session.role && session.role !== 'none';
const notFound = () => [heading('Page not found'), empty('Check the address.')];

function segments(path) {
  try {
    return path.split('/').slice(1).filter(Boolean).map(decodeURIComponent);
  } catch {
    return [path];
  }
}

function show() {
  view?.close();
  emit('navigated');
  view = new View(location.hash);
  const offered = [...PAGES.keys()].filter(name =>
    isLoggedIn() && (allows('DESCRIBE') || !['cluster', 'balance', 'mirrors', 'backups', 'metadata'].includes(name)));
  const [current = offered[0], ...rest] = segments(view.path);
  const [, , page = notFound, itemPage = page] = PAGES.get(current) ?? [];
  $('main').replaceChildren(h('div', isLoggedIn() ? (rest.length ? itemPage : page)(view, ...rest) : loginPage(start)));
  const entry = name => offered.includes(name)
    && h('a', { href: `#/${name}`, 'aria-current': name === current && 'page' },
      h('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' }, h('path', { d: PAGES.get(name)[1] })),
      PAGES.get(name)[0]);
  fill($('nav'), offered.length > 0 && Object.entries(MENU).map(([title, names]) =>
    h('div', { role: 'group', 'aria-label': title }, h('small', { 'aria-hidden': 'true' }, title), names.map(entry))));
  Object.assign($('menu'), { hidden: !offered.length, ariaExpanded: false });
  if (isLoggedIn() && session.login_required) view.follow(followRights, { every: 10_000 });
  document.title = [document.querySelector('h1').textContent, session.cluster_name, 'KRaftSharp']
    .filter(Boolean).join(' · ');
}

// A browser allows six connections to a host, so hidden tabs give up their streams.
const updateStream = () => isLoggedIn() && allows('DESCRIBE') && !document.hidden ? connect() : disconnect();

const logOut = () => call('DELETE', '/v1/session')
  .then(() => location.reload(), error => toast(`The logout failed, so you may still be logged in. ${error.message}`));

/** Draws the page again when the user's permissions have changed, unless that would close a dialog. */
async function followRights() {
  const rightsOf = one => JSON.stringify([one.role, one.cluster_operations, one.any_topic_operations]);
  const now = await get('/v1/session');
  if (rightsOf(now) !== rightsOf(session) && !document.querySelector('dialog[open]')) await start();
}

async function start() {
  try {
    Object.assign(session, await get('/v1/session'));
    if (isLoggedIn()) await loadBrokers();
  } catch (error) {
    $('main').replaceChildren(note('bad', error.message));
    return setTimeout(start, 2000);
  }
  fill($('health'));
  showOutage();
  root.classList.remove('disconnected');
  fill($('about'), session.cluster_name && h('b', session.cluster_name), session.cluster_id && [
    h('small.soft.id', { title: 'The cluster id' }, session.cluster_id),
    h('small.soft.wide', `Version ${session.version}`)]);
  fill($('identity'), h('span', { title: session.cluster_id }, `Node ${session.node}`),
    isLoggedIn() && session.login_required && h('span', session.principal ?? session.role),
    ['password', 'token'].includes(session.method) && button('Log out', logOut, 'plain'));
  updateStream();
  show();
}

const outageText = ({ is_majority_lost: isLost, metadata_time_ms: ms }) =>
  `${isLost ? 'The quorum has no majority' : 'The quorum has no leader'}. ${ms === null
    ? 'This node has no metadata, so all lists are empty.'
    : `Leaders, replicas and counts are from ${dateTime(ms)} and may be outdated.`}`;

/** Warns on every page that its figures are not current. An unchanged text is not announced again. */
function showOutage(text) {
  if ($('outage').textContent !== (text ?? '')) fill($('outage'), text && note('bad', text));
}

function setPreference(name, value) {
  if (value) localStorage[name] = root.dataset[name] = value;
  $('explain').ariaPressed = root.dataset.explain === 'on';
}

for (const name of ['theme', 'explain']) setPreference(name, localStorage[name]);
$('explain').onclick = () => setPreference('explain', root.dataset.explain === 'on' ? 'off' : 'on');
$('theme').onclick = () => {
  const theme = root.dataset.theme ?? (matchMedia('(prefers-color-scheme: dark)').matches && 'dark');
  setPreference('theme', theme === 'dark' ? 'light' : 'dark');
};
$('menu').onclick = () => { $('menu').ariaExpanded = $('menu').ariaExpanded !== 'true'; };
$('skip').onclick = event => {
  event.preventDefault();
  $('main').focus();
};
on('sample', ({ health }) => {
  fill($('health'), pill(...HEALTH[health.status]));
  root.classList.remove('disconnected');
  showOutage(health.outage && outageText(health.outage));
});
on('disconnected', () => {
  fill($('health'), pill('Disconnected', 'bad'));
  root.classList.add('disconnected');
  const age = live.overview ? ` The figures are from ${dateTime(live.overview.time_ms)}.` : '';
  showOutage(`Node ${session.node} does not respond.${age} Open the console of another broker.`);
});
on('unauthorized', () => {
  if (isLoggedIn()) start();
  session.role = 'none';
});
document.addEventListener('visibilitychange', updateStream);
addEventListener('keydown', event => {
  if (event.key !== '/' || event.target.closest('input, textarea, select, dialog')) return;
  event.preventDefault();
  document.querySelector('[type=search]')?.focus();
});
addEventListener('hashchange', () => {
  if (!session.role) return;
  const wasInTabs = document.activeElement.closest('.tabs');
  show();
  scrollTo(0, 0);
  (wasInTabs && document.querySelector('.tabs [aria-current]') || $('main')).focus({ preventScroll: true });
});
start();
