// The mirrors of the cluster, and the topics of one. This module loads when its page is opened.
import { allows, call, get, url, withQuery } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { duration, exact, firstOf, plural, sum } from '../lib/format.js';
import { chart, historySection, timeAxis } from '../ui/charts.js';
import { clusterButton } from '../ui/dialogs.js';
import { field } from '../ui/forms.js';
import { LIST_QUERY, incomplete, pagedTable } from '../ui/lists.js';
import { empty, facts, hint, link, note, pill, section, table, toolbar, topicLink } from '../ui/widgets.js';
import { groupState } from './groups.js';

/** @typedef {import('../ui/view.js').View} View */
/** @typedef {{ topic: string, state: string, lag: number, lost: number, reason: ?string, lag_age_ms: number,
 *   silent_ms: ?number }} Topic */
/** @typedef {{ id: string, state: string, topics: string[], full_lag: ?number }} Group */
/** @typedef {{ mirror: string, mirror_id: string, source: string, source_cluster_id: string, pattern: ?string,
 *   acls: boolean, topics: Topic[], warnings: string[] }} Mirror */
/** @typedef {{ topic: string, partition: number, first_offset: number }} Aborted */
/** @typedef {{ kind: string, name: string, result: string, detail: string }} Item */
/** @typedef {{ mirror: string, topics: string[], aborted: Aborted[], warnings: string[], plan: ?Item[] }} Change */
/** @typedef {{ name: string, source: string, source_config: string, topics?: string, acls: boolean,
 *   accept_loss?: boolean }} Values */
/** @template Row @typedef {[string, (row: Row) => unknown, string?][]} Columns */

/** @type {Record<string, string>} */
const TONES = { mirroring: 'good', unreachable: 'warn', stopped: 'bad', writable: '' };
/** @type {object} */
const RELOAD = { every: 2000, watch: LIST_QUERY };
const TOPICS = field('topics', 'Topics, as a regular expression', { optional: true, placeholder: 'All' });
const ACCEPT_LOSS = field('accept_loss', 'Accept what the plan names as lost', { type: 'checkbox' });
const MAX_ITEMS = 500;

/** @param {Values} values */
const topicsOption = ({ topics }) => topics && ['--topics', topics];
/** @param {Change} change */
const warningsOf = ({ warnings }) => warnings.length ? ` Warning: ${firstOf(warnings, 2)}.` : '';
/** @param {Change} change */
const abortedOf = ({ aborted }) =>
  firstOf(aborted.map(one => `${one.topic}-${one.partition} from offset ${one.first_offset}`), 5);

/** The node refuses a change at this path if the mirror was created again. @param {Mirror} mirror */
const pathOf = ({ mirror, mirror_id }, verb = '') => withQuery(url`/v1/mirrors/${mirror}` + verb, { mirror_id });

/** @param {Change} change */
function planOf({ warnings, plan }) {
  const copied = (plan ?? []).filter(item => item.result === 'copied');
  return [
    warnings.map(warning => note(/^(lost|no room):/.test(warning) ? 'bad' : 'warn', warning)),
    copied.length > 0 && h('details', h('summary', `To be copied: ${plural(copied.length, 'item')}`), h('ul',
      copied.slice(0, MAX_ITEMS).map(item => h('li', `${item.kind} ${item.name}`, item.detail && `: ${item.detail}`)),
      copied.length > MAX_ITEMS && h('li', 'The command line shows the others.'))),
  ];
}

// It has no `request`, because the dialog would show the login in its command line.
const create = {
  title: 'Create a mirror',
  about: 'The brokers copy the topics, settings and group offsets of the source, and never write to it.',
  fields: [
    field('name', 'Name', { half: true }),
    field('source', 'Brokers of the source', { half: true, placeholder: 'host:9092' }),
    field('source_config', 'Client properties, with certificates as PEM text', { rows: 5, optional: true }),
    TOPICS, field('acls', 'Copy ACLs too', { type: 'checkbox' }),
  ],
  // The login must never go to an address that is half typed.
  checkButton: 'Show the plan',
  check: (/** @type {Values} */ values) => call('POST', '/v1/mirrors?dry_run=true', values, undefined),
  preview: planOf,
  run: (/** @type {Values} */ values) => call('POST', '/v1/mirrors', values, undefined),
  done(/** @type {Change} */ change) {
    location.hash = url`#/mirrors/${change.mirror}`;
    return `Created mirror ${change.mirror} with ${plural(change.topics.length, 'topic')}.${warningsOf(change)}`;
  },
};

/** Like a new mirror, it has no `request`, and checks only on demand. @param {Mirror} mirror */
function alter(mirror) {
  const { mirror: name, source, pattern, acls } = mirror;
  /** A field that is absent stays as it is. @param {Values} values @param {boolean} isDryRun */
  const send = (values, isDryRun) => call('POST', withQuery(pathOf(mirror, ':alter'), { dry_run: isDryRun }), {
    source: values.source === source ? undefined : values.source,
    source_config: values.source_config || undefined,
    topics: values.topics === (pattern ?? undefined) ? undefined : values.topics ?? '.*',
    acls: values.acls,
    accept_loss: values.accept_loss,
  }, undefined);
  return {
    title: `Change ${name}`,
    about: 'The records that were copied stay.',
    fields: [
      field('source', 'Brokers of the source', { value: source }),
      field('source_config', 'Client properties, with certificates as PEM text',
        { rows: 5, optional: true, placeholder: 'Keep the present ones' }),
      { ...TOPICS, value: pattern }, field('acls', 'Copy ACLs too', { type: 'checkbox', value: acls }), ACCEPT_LOSS,
    ],
    checkButton: 'Show the plan',
    check: (/** @type {Values} */ values) => send(values, true),
    preview: planOf,
    run: (/** @type {Values} */ values) => send(values, false),
    done: (/** @type {Change} */ change) => `Changed mirror ${name}.${warningsOf(change)}`,
  };
}

/** @param {Mirror} mirror @param {'promote' | 'failover'} verb */
const makeWritable = (mirror, verb) => ({
  fields: [TOPICS, verb === 'promote' && ACCEPT_LOSS],
  request: (/** @type {Values} */ values) => ['POST', pathOf(mirror, `:${verb}`), values],
  command: (/** @type {Values} */ values) =>
    ['mirror', verb, mirror.mirror, topicsOption(values), values.accept_loss ? '--accept-loss' : undefined],
  preview: (/** @type {Change} */ change) => [note('warn',
    `This makes ${plural(change.topics.length, 'topic')} writable, and copies nothing more to them.`,
    verb === 'failover' && ' It aborts their open transactions.'), planOf(change)],
  done: (/** @type {Change} */ change) => `Made ${plural(change.topics.length, 'topic')} writable.`
    + `${change.aborted.length ? ` Aborted the transactions in ${abortedOf(change)}.` : ''}${warningsOf(change)}`,
});

/** @param {Mirror} mirror */
const actions = mirror => [
  clusterButton('Promote', {
    ...makeWritable(mirror, 'promote'),
    title: `Promote ${mirror.mirror}`,
    about: 'Stop the producers and consumers of the source first. The last records and group offsets are then copied.',
  }),
  clusterButton('Fail over', {
    ...makeWritable(mirror, 'failover'),
    title: `Fail over ${mirror.mirror}`,
    about: 'For a source that is gone. Records that have not arrived yet will be missing here.',
    danger: true,
    confirm: mirror.mirror,
  }),
  clusterButton('Delete', {
    title: `Delete ${mirror.mirror}`,
    danger: true,
    request: () => ['DELETE', pathOf(mirror)],
    command: () => ['mirror', 'delete', mirror.mirror],
    preview: (/** @type {Change} */ change) =>
      [note('warn', 'This forgets the mirror and its credentials. The topics stay.'), planOf(change)],
    done() {
      location.hash = '#/mirrors';
      return `Deleted mirror ${mirror.mirror}.`;
    },
  }),
];

/** @param {Mirror} mirror */
const statesOf = mirror => Object.entries(TONES).map(([state, tone]) => {
  const count = mirror.topics.filter(topic => topic.state === state).length;
  return count > 0 && [pill(`${exact(count)} ${state}`, tone), ' '];
});

/** @param {Mirror} mirror */
const lagOf = ({ topics }) =>
  topics.length > 0 && topics.every(one => one.lag >= 0) ? sum(topics, (/** @type {Topic} */ one) => one.lag) : null;

/** @type {Columns<Mirror>} */
const MIRROR_COLUMNS = [
  ['Mirror', row => link(url`#/mirrors/${row.mirror}`, row.mirror)], ['Source', row => row.source, 'wrap.wide'],
  ['Topics', statesOf],
  ['Lag in offsets', row => exact(lagOf(row)), 'num'],
];

/** @type {Columns<Topic>} */
const TOPIC_COLUMNS = [
  ['Topic', row => topicLink(row.topic), 'wrap'], ['State', row => pill(row.state, TONES[row.state])],
  ['Lag in offsets', row => exact(row.lag < 0 ? null : row.lag), 'num'],
  ['Lag in time', row => duration(row.lag !== 0 && row.lag_age_ms > 0 ? row.lag_age_ms : null), 'num.wide'],
  ['Lost', row => exact(row.lost), 'num'], ['Reason', row => row.reason, 'wrap.grow.wide'],
];

/** A phone has no room for their column. @param {Topic[]} topics */
const reasons = topics => [...Map.groupBy(topics, row => row.reason)].map(([reason, same]) =>
  note('warn', h('b', firstOf(same.map(row => row.topic), 3)), `: ${reason}`));

/** @type {Columns<Group>} */
const GROUP_COLUMNS = [
  ['Group', row => link(url`#/groups/${row.id}`, row.id), 'grow'], ['State', groupState],
  ['Topics', row => firstOf(row.topics, 3), 'wrap.wide'], ['Lag', row => exact(row.full_lag), 'num'],
];

/** @param {{ total: number, items: Group[] }} page */
const groups = page => [
  incomplete(page),
  page.total ? table('Groups', GROUP_COLUMNS, page.items) : empty('No group has offsets in these topics here.'),
  page.total > page.items.length && h('p.caption', `The ${page.items.length} of ${page.total} with the most lag.`),
];

/** The topic that has waited longest counts. @param {Mirror} mirror */
function lastContact({ topics }) {
  const ms = topics.reduce((most, topic) => Math.max(most, topic.silent_ms ?? -1), -1);
  if (ms < 0) return '–';
  return h(topics.some(topic => topic.state === 'unreachable') ? 'b.bad' : 'span', `${duration(ms)} ago`);
}

/** @param {{ series: Record<string, (number | null)[]> }} history */
function charts(history) {
  const { lag, lag_age_ms: ages, unknown_lags: unknown } = history.series, axis = timeAxis([history]);
  return [incomplete(history), !lag ? empty('No history yet.') : h('div.charts',
    // Without the source the lag is unknown, and a line at 0 would look healthy.
    chart('Lag in offsets', exact, axis, [{ tone: 'c0', series: [lag.map((value, i) => unknown[i] ? null : value)] }]),
    chart('Lag in time', duration, axis, [{ tone: 'c0', series: [ages] }]))];
}

/** @param {View} view */
const listPage = view => [
  hint('A mirror copies another Kafka cluster into this one, with the same offsets: to move in, or as a standby.'),
  toolbar(view.filter('Filter mirrors'), allows('ALTER') && clusterButton('Create mirror', create, 'primary')),
  view.panel(() => get('/v1/mirrors', view.signal), (/** @type {Mirror[]} */ mirrors) => pagedTable(view, 'Mirrors',
    MIRROR_COLUMNS, mirrors.filter(row => view.matches(row.mirror)), 'No mirrors.',
    (/** @type {Mirror} */ row) => row.mirror), RELOAD),
];

/** @param {View} view @param {string} name */
const mirrorPage = (view, name) => [
  hint('Clients can read a mirrored topic, but not write to it. Promote or fail over to make it writable.'),
  toolbar(view.filter('Filter topics')),
  view.panel(() => get(url`/v1/mirrors/${name}`, view.signal), (/** @type {Mirror} */ mirror) => [
    allows('ALTER') && toolbar(clusterButton('Change', alter(mirror)), actions(mirror)),
    facts(['Source', `${mirror.source}, cluster ${mirror.source_cluster_id}`], ['Topics', mirror.pattern ?? 'All'],
      ['ACLs', mirror.acls ? 'Copied' : 'Not copied'], ['Last contact', lastContact(mirror)]),
    mirror.warnings.map(warning => note('warn', warning)),
    h('div.narrow', reasons(mirror.topics.filter(row => row.reason && view.matches(row.topic)))),
    pagedTable(view, 'Topics', TOPIC_COLUMNS, mirror.topics.filter(row => view.matches(row.topic)),
      'No topic of the source matches.', (/** @type {Topic} */ row) => row.topic),
  ], RELOAD),
  section('Groups', hint('After a switch, the consumers of these groups continue at the copied offsets.'),
    view.panel(() => get(url`/v1/lists/groups?mirror=${name}&sort=full_lag&limit=20`, view.signal), groups, RELOAD)),
  historySection(view, url`/v1/mirrors/${name}/history`, charts),
];

/** @param {View} view @param {string} [name] */
export const mirrorsPage = (view, name) => name ? mirrorPage(view, name) : listPage(view);
