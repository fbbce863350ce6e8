// The events and the clients of all nodes, as pages and as parts of a topic's and a group's page.
import { emit, get, url, withQuery } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { dateTime, duration, exact, firstOf } from '../lib/format.js';
import { LIST_QUERY, PAGE_SIZE, noRows, offsetOf, pagedTable, pager } from '../ui/lists.js';
import { empty, hint, link, note, pill, section, soft, table, toolbar, topicLink } from '../ui/widgets.js';

/** @typedef {import('../ui/view.js').View} View */
/** @typedef {{ kind: string, subject: string, what: string, why: string | null, node: number, id: number,
 *   time_ms: number, user: string | null, host: string | null, client: string | null, topic: string | null,
 *   group: string | null, cause: string | null, duration_ms: number | null, waited_for: string | null,
 *   count: number }} NodeEvent */
/** @typedef {{ name: string, last_ms: number }} Use */
/** @typedef {{ client: string, user: string | null, host: string | null, software: string, connections: number,
 *   last_seen_ms: number, writes: Use[], reads: Use[], groups: Use[], last_error: NodeEvent | null,
 *   last_throttle?: { quota: string, time_ms: number } | null }} Client */
/** @typedef {{ node: number, since_ms: number | null, problem: string | null }} Source */
/** @typedef {{ events: NodeEvent[], omitted: number, verdicts: { text: string, remedy: string }[],
 *   nodes: Source[] }} Events */

const KINDS = [['', 'All kinds'], ['change', 'Changes'], ['refusal', 'Refusals'], ['rebalance', 'Rebalances'],
  ['group', 'Members and offsets'], ['transaction', 'Transactions'], ['routine', 'Routines of applications'],
  ['controller', 'Changes of the active controller'], ['balance', 'Steps of the balancer']];
const MAX_EVENTS = 1000, MAX_REBALANCES = 8, MAX_LINKS = 4, FOLD_MS = 300_000;

/** @param {View} view */
const queryOf = view => /** @type {Record<string, string | undefined>} */ (view.query);

/** @param {View} view @param {() => Promise<any>} load @param {(data: any) => unknown} render */
const polled = (view, load, render) =>
  view.panel(load, render, /** @type {any} */ ({ every: 2000, watch: LIST_QUERY }));

/** @param {number} ms */
const ago = ms => `${duration(Math.max(1, Math.round((Date.now() - ms) / 1000)) * 1000)} ago`;

/** @param {NodeEvent} event */
const storyOf = ({ what, why, count }) =>
  `${what}${why ? `: ${why}` : ''}${count > 1 ? ` (the last of ${exact(count)} like it)` : ''}`;

/** @param {{ user: string | null, host: string | null }} author */
const originOf = ({ user, host }) => [user, host].filter(Boolean).join(' at ');

/** @param {Source[]} nodes @param {string} things */
const missing = (nodes, things) => h('div', nodes.filter(node => node.problem)
  .map(node => note('warn', `The ${things} of node ${node.node} are missing: it ${node.problem}.`)));

/** @param {NodeEvent} event */
function subjectOf({ subject, topic, group }) {
  if (group !== null && subject === `group ${group}`) return link(url`#/groups/${group}`, subject);
  return topic !== null && subject === `topic ${topic}` ? link(url`#/topics/${topic}/events`, subject) : subject;
}

/** @param {NodeEvent} event */
const eventRow = event => h('li', { 'data-key': `${event.node} ${event.id}` },
  h('time', dateTime(event.time_ms)),
  h('div.story-line', h('b', subjectOf(event)), ': ',
    event.kind === 'refusal' ? h('span.warn', storyOf(event)) : storyOf(event),
    event.client !== null && h('small.author', link(withQuery('#/clients', { filter: event.client }), event.client),
      ' ', soft(originOf(event)))));

/** Puts the ordinary joins, leaves and rebalances of a group within a few minutes into one row.
 * @param {NodeEvent[]} events The newest is first. */
function fold(events) {
  /** @type {NodeEvent[][]} */
  const rows = [];
  /** @type {Map<string | null, NodeEvent[]>} */
  const open = new Map();
  for (const event of events.toReversed()) {
    const isOrdinary = ['joined', 'left'].includes(event.cause ?? '') && !storyOf(event).includes(' was removed');
    const last = open.get(event.group);
    const row = isOrdinary && last && event.time_ms - last[0].time_ms < FOLD_MS ? last : [];
    if (row.push(event) === 1) rows.push(row);
    if (isOrdinary) open.set(event.group, row);
    else open.delete(event.group);
  }
  return rows.map(row => row.reverse()).reverse().sort((a, b) => b[0].time_ms - a[0].time_ms);
}

/** @param {NodeEvent[]} events The newest is first. */
function foldedRow(events) {
  const [newest] = events, oldest = events[events.length - 1];
  const moves = ['joined', 'left'].flatMap(cause => {
    const names = new Set(events.filter(one => one.cause === cause).map(one => one.client || 'a member'));
    return names.size ? `${firstOf([...names], 3)} ${cause}` : [];
  });
  return events.length === 1 ? eventRow(newest) : h('li', { 'data-key': `${oldest.node} ${oldest.id}` },
    h('time', dateTime(newest.time_ms)),
    h('details', h('summary', h('b', newest.subject), `: ${moves.join('; ')} `, soft(`(${events.length} events)`)),
      h('ol.log', events.map(eventRow))));
}

/** Lists events, newest first.
 * @param {View} view @param {{ topic?: string, group?: string }} filter */
export const eventList = (view, filter) => polled(view,
  () => get(withQuery('/v1/activity/events',
    { ...filter, kind: queryOf(view).show, filter: queryOf(view).filter, limit: MAX_EVENTS }), view.signal),
  (/** @type {Events} */ { events, omitted, nodes }) => {
    const shown = events.toReversed();
    const rows = queryOf(view).show || filter.group ? shown.map(event => [event]) : fold(shown);
    const offset = offsetOf(view), since = Math.max(0, ...nodes.map(node => node.since_ms ?? 0));
    return [missing(nodes, 'events'),
      !rows.length ? noRows(view, 'No events yet.')
        : h('ol.log', rows.slice(offset, offset + PAGE_SIZE).map(foldedRow)),
      pager(view, rows.length),
      h('p', h('small', soft(omitted > 0
        ? `These are the newest ${exact(MAX_EVENTS)}, since ${dateTime(events[0].time_ms)}. A filter finds older ones.`
        : `${queryOf(view).filter ? 'The filter has searched all' : 'All'} events since ${dateTime(since)}. `
          + 'The server log of the nodes has the earlier ones.')))];
  });

/** @param {View} view */
export const eventsPage = view => [
  hint('What has happened on all nodes, why, and who did it.'),
  toolbar(view.filter('Filter the events'), view.select('Kind', 'show', KINDS),
    queryOf(view).group && h('p', `Only of group ${queryOf(view).group}. `, link('#/events', 'Show all'))),
  eventList(view, { group: queryOf(view).group }),
];

/** @param {Use[]} uses @param {(name: string) => Element} linkOf */
function links(uses, linkOf) {
  const names = uses.map(use => use.name).sort();
  return !names.length ? soft('–') : h('span', { title: firstOf(names, 50) },
    names.slice(0, MAX_LINKS).map((name, i) => [i > 0 && ', ', linkOf(name)]),
    names.length > MAX_LINKS && ` and ${names.length - MAX_LINKS} more`);
}

/** @param {Use[]} uses @param {string} topic */
function lastUse(uses, topic) {
  const use = uses.find(one => one.name === topic);
  return use ? ago(use.last_ms) : soft('–');
}

/** Adds the name of a column for a narrow screen, where the table has no head.
 * @param {string} label @param {unknown} content */
const labelled = (label, content) => [h('span.narrow', soft(`${label} `)), content];

/** Lists all clients, or the recent writers and readers of a topic.
 * @param {View} view @param {string} [topic] */
export const clientList = (view, topic) => polled(view,
  () => get(withQuery('/v1/activity/clients', { topic }), view.signal),
  (/** @type {{ clients: Client[], nodes: Source[] }} */ { clients, nodes }) => {
    /** @type {[string, (client: Client) => unknown, string?][]} */
    const columns = [
      ['Client', one => [h('b', one.client || soft('No id')), h('small.author', soft(originOf(one))),
        one.last_throttle && h('small.author', h('span.warn', `Throttled by its quota ${one.last_throttle.quota}`), ' ',
          soft(ago(one.last_throttle.time_ms)))], 'wrap'],
      ['Library', one => one.software, 'wide'],
      ['Seen', one => one.connections > 0 ? pill('Connected', 'good') : ago(one.last_seen_ms), 'wide'],
      ['Writes', one => labelled('writes', topic ? lastUse(one.writes, topic) : links(one.writes, topicLink)), 'wrap'],
      ['Reads', one => labelled('reads', topic ? lastUse(one.reads, topic) : links(one.reads, topicLink)), 'wrap'],
      ['Groups', one => links(one.groups, id => link(url`#/groups/${id}`, id)), 'wrap.wide'],
      ['Last error', ({ last_error: error }) => !error ? h('span.wide', soft('–'))
        : [h('span.warn', `${error.subject}: ${storyOf(error)}`), ' ', soft(ago(error.time_ms))], 'wrap.grow'],
    ];
    const rows = clients.filter(one => view.matches([one.client, originOf(one), one.software,
      ...[...one.writes, ...one.reads, ...one.groups].map(use => use.name)].join(' ')));
    return [missing(nodes, 'clients'), h('div.clients.cards', pagedTable(view, 'Clients', columns, rows,
      'No client is known.', (/** @type {Client} */ one) => `${one.client} ${originOf(one)}`))];
  });

/** @param {View} view @param {string} [tab] */
export const clientsPage = (view, tab) => view.tabs('#/clients', tab, {
  Applications: () => [
    hint('The applications that are connected, and the last ones that have left.'),
    toolbar(view.filter('Filter by id, user, host or topic')), clientList(view),
  ],
  Quotas: () => view.lazy(async () => (await import('./security.js')).quotas(view)),
});

/** @type {[string, (event: NodeEvent) => unknown, string?][]} */
const REBALANCE_COLUMNS = [
  ['Time', event => dateTime(event.time_ms)],
  ['Took', event => event.cause ? duration(event.duration_ms) : pill('Not finished', 'warn'), 'num'],
  ['Waited for', event => event.waited_for ?? soft('–'), 'clip.wide'], ['Why', event => event.why, 'wrap.grow'],
];

/** The last rebalances of a group, and the verdict on them.
 * @param {View} view @param {string} group @param {{ ms: number, text: string, tone: string }[]} marks
 *   Receives all of them, for the charts. */
export const rebalanceSection = (view, group, marks) => section(
  ['Rebalances', link(withQuery('#/events', { group }), 'All events')],
  hint('A group rebalances when a member joins or leaves. Its members can stop reading meanwhile.'),
  polled(view, () => get(withQuery('/v1/activity/events', { group, kind: 'group,rebalance', limit: 0 }), view.signal),
    (/** @type {Events} */ { events, verdicts, nodes }) => {
      const all = events.filter(event => event.kind === 'rebalance');
      const newest = marks.at(-1)?.ms;
      marks.splice(0, Infinity, ...all.filter(event => event.cause)
        .map(event => ({ ms: event.time_ms, text: `Rebalance: ${event.why}`, tone: 'bad' })));
      if (marks.at(-1)?.ms !== newest) emit('marks', null);
      return [missing(nodes, 'events'), h('div', verdicts.map(one => note('warn', `${one.text} ${one.remedy}`))),
        !all.length ? empty('No rebalance is known.')
          : h('div.rebalances.cards', table('Rebalances', REBALANCE_COLUMNS, all.slice(-MAX_REBALANCES).reverse()))];
    }));
