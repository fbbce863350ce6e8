// Work that spans topics: dead letters, leader balance and reassignments.
import { allows, get } from '../lib/api.js';
import { byteRate, exact, partitionName, plural, rate } from '../lib/format.js';
import { overview } from '../lib/live.js';
import { actionButton, changeButton } from '../ui/dialogs.js';
import { LIST_QUERY, loadPage, sortedTable } from '../ui/lists.js';
import { empty, heading, hint, note, section, table, topicLink } from '../ui/widgets.js';
import { cancelReassignment, elect, throttle } from '../actions/cluster.js';
import { openReplay } from '../actions/topics.js';

const MAX_MOVES = 200;

export const operationsPage = view => [
  heading('Operations'),
  section('Dead letters',
    hint('A dead letter is a record that a consumer failed to process. A replay delivers it again.'),
    view.panel(() => loadPage(view, 'topics', { filter: 'dlq' }), page => sortedTable(view, 'Dead letter topics', [
      ['Topic', topic => topicLink(topic.name), 'grow', 'name'],
      ['Records', topic => exact(topic.records), 'num', 'records'],
      ['Rate', topic => rate(topic.records_in), 'num', 'rate'],
      ['', topic => changeButton('Replay', () => openReplay(topic.name))],
    ], page, 'No topic has "dlq" in its name. Other dead letter topics offer the replay above their records.'),
    { every: 3000, watch: LIST_QUERY })),
  allows('DESCRIBE') && [
    section(['Leader balance', actionButton('Elect preferred leaders', elect('preferred'), 'small')],
      view.panel(overview, ({ partitions: { not_preferred } }) => not_preferred
        ? note('warn', `The preferred replica does not lead ${plural(not_preferred, 'partition')}.`)
        : note('good', 'Every partition is led by its preferred replica.'), { events: ['sample'] })),
    section(['Reassignments', actionButton('Set throttle', throttle, 'small')],
      view.panel(() => get('/v1/reassignments/throttle'), ({ brokers }) => brokers
        .filter(row => row.leader_bytes_per_second).map(row =>
          note('', `Broker ${row.broker} is throttled to ${byteRate(row.leader_bytes_per_second)}.`))),
      view.panel(() => get('/v1/reassignments'), reassignments, { every: 2000 })),
  ],
];

const reassignments = moves => !moves.length
  ? empty('None in progress. Reassign a partition on the page of its topic, or decommission a broker.')
  : [table('Reassignments', [
    ['Partition', partitionName, 'grow'], ['Adding', move => move.adding_replicas.join(', ')],
    ['Removing', move => move.removing_replicas.join(', ')], ['In sync', move => move.isr.join(', ')],
    ['', move => actionButton('Revert', cancelReassignment(move))],
  ], moves.slice(0, MAX_MOVES), { key: partitionName }),
  moves.length > MAX_MOVES && note('', `The first ${MAX_MOVES} of ${exact(moves.length)}.`)];
