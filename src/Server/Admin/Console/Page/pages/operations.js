// Work that spans topics: dead letters, leader balance and reassignments.
import { h } from '../lib/dom.js';
import { get } from '../lib/api.js';
import { byteRate, exact, partitionName, plural, rate, sum } from '../lib/format.js';
import { overview } from '../lib/live.js';
import { clusterButton, clusterConfigButton, requiring, seenTopics, writeButton } from '../ui/dialogs.js';
import { LIST_QUERY, loadPage, sortedTable } from '../ui/lists.js';
import { empty, hint, note, section, table, toolbar, topicLine } from '../ui/widgets.js';
import { cancelReassignment, elect, throttle } from '../actions/cluster.js';
import { openReplay } from '../actions/topics.js';
import { recordCount, topicState } from './topics.js';

const MAX_MOVES = 200;
const REPLAY_GROUP = '/v1/groups/kraftsharp-replay';

/** Returns the offsets after those that the replays have stored, or null if they are unknown. */
function waitingIn({ name, records }, progress) {
  if (!progress) return null;
  const rows = [...progress.lags, ...progress.uncommitted].filter(row => row.topic === name);
  return rows.length ? Math.min(records, sum(rows, row => row.lag ?? 0)) : records;
}

async function deadLetterTopics(view) {
  view.query.sort ??= 'records';
  const { filter = '', show } = view.query;
  const [page, progress] = await Promise.all([loadPage(view, 'topics', { filter: `dlq ${filter}`, has_records: !show }),
    get(REPLAY_GROUP, view.signal).catch(error => error.status === 404 && { lags: [], uncommitted: [] })]);
  for (const topic of page.items) seenTopics.set(topic.name, topic);
  return { ...page, items: page.items.map(topic => ({ ...topic, waiting: waitingIn(topic, progress) })) };
}

export const deadLettersPage = view => [
  hint('A dead letter is a record that a consumer failed to process. A replay delivers it again.'),
  toolbar(view.filter('Filter topics'), view.select('Show', 'show', [['', 'With records'], ['all', 'Also empty']])),
  view.panel(() => deadLetterTopics(view), page => sortedTable(view, 'Dead letter topics', [
    ['Topic', topic => h('div', topicLine(topic.name, page.items), topicState(topic)), 'line', 'name'],
    ['Records', recordCount, 'num', 'records'], ['Not replayed', topic => exact(topic.waiting), 'num'],
    ['Rate', topic => rate(topic.records_in), 'num.wide', 'rate'],
    ['', topic => topic.records > 0 && requiring('READ', topic, writeButton('Replay', () => openReplay(topic.name)))],
  ], page, 'No topic with "dlq" in its name has records. Other topics offer the replay above their dead letters.'),
  { every: 3000, watch: LIST_QUERY }),
];

export const placementSections = view => [
  section(['Reassignments', clusterConfigButton('Set throttle', throttle, 'small')],
    view.panel(() => get('/v1/reassignments/throttle'), ({ brokers }) => brokers
      .filter(row => row.leader_bytes_per_second).map(row =>
        note('', `Broker ${row.broker} is throttled to ${byteRate(row.leader_bytes_per_second)}.`))),
    view.panel(() => get('/v1/reassignments'), reassignments, { every: 2000 })),
  section(['Leader balance', clusterButton('Elect preferred leaders', elect('preferred'), 'small')],
    view.panel(overview, ({ partitions: { not_preferred } }) => not_preferred
      ? note('warn', `The preferred replica does not lead ${plural(not_preferred, 'partition')}.`)
      : note('good', 'Every partition is led by its preferred replica.'), { events: ['sample'] })),
];

const reassignments = moves => !moves.length
  ? empty('None in progress. Reassign a partition on the page of its topic, or decommission a broker.')
  : [table('Reassignments', [
    ['Partition', partitionName, 'grow'], ['Adding', move => move.adding_replicas.join(', ')],
    ['Removing', move => move.removing_replicas.join(', ')], ['In sync', move => move.isr.join(', ')],
    ['', move => clusterButton('Revert', cancelReassignment(move))],
  ], moves.slice(0, MAX_MOVES), { key: partitionName }),
  moves.length > MAX_MOVES && note('', `The first ${MAX_MOVES} of ${exact(moves.length)}.`)];
