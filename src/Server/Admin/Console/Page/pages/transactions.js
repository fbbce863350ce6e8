// The transactional ids, and the transactions that hang. This module loads when its page is opened.
import { allows, get, url } from '../lib/api.js';
import { dateTime, duration, exact, firstOf, partitionName } from '../lib/format.js';
import { live, overview } from '../lib/live.js';
import { actionButton, clusterButton } from '../ui/dialogs.js';
import { LIST_QUERY, PAGE_SIZE, offsetOf, pagedTable } from '../ui/lists.js';
import { hint, link, nodeTag, note, pill, section, table, toolbar } from '../ui/widgets.js';

const isOpen = row => /^(Ongoing|Prepare)/.test(row.state);
const hangingIn = now => now?.nodes.flatMap(node => node.hanging_transactions ?? []) ?? [];

const abort = ({ transactional_id: id, started_ms }) => ({
  title: `Abort the transaction of ${id}`,
  danger: true,
  request: () => ['POST', url`/v1/transactions/${id}:abort?started_ms=${started_ms}`],
  command: () => ['transactions', 'fence', id],
  preview: () => note('warn',
    `This fences the producer, and discards the records of the transaction that began at ${dateTime(started_ms)}.`),
  done: () => 'Aborted the transaction.',
});

const abortHanging = ({ topic, partition, start_offset: offset }) => ({
  title: `Abort the hanging transaction of ${topic}-${partition}`,
  danger: true,
  request: () =>
    ['POST', url`/v1/topics/${topic}/partitions/${partition}/hanging-transaction:abort?start_offset=${offset}`],
  command: () => ['transactions', 'abort', `${topic}:${partition}`, '--start-offset', offset],
  preview: () => note('warn', 'This discards its records in this partition, and consumers continue after them.'),
  done: () => 'Aborted the hanging transaction.',
});

const hangingSection = rows => rows.length > 0 && section('Hanging transactions',
  note('warn', 'No coordinator will end these transactions, so read_committed consumers cannot pass them.'),
  table('Hanging transactions', [
    ['Partition', row => link(url`#/topics/${row.topic}/partitions/${row.partition}`, partitionName(row)), 'grow'],
    ['Start offset', row => exact(row.start_offset), 'num'], ['Producer id', row => row.producer_id, 'num.wide'],
    ['Last write', row => dateTime(row.last_timestamp_ms), 'wide'],
    ['', row => clusterButton('Abort', abortHanging(row))],
  ], rows, { key: row => `${partitionName(row)} ${row.start_offset}` }));

const stateOf = row => [pill(row.state, isOpen(row) ? 'warn' : ''), ' ',
  hangingIn(live.overview).some(one => one.producer_id === row.producer_id) && pill('Hanging', 'bad')];

export function transactionsPage(view) {
  async function load() {
    const rows = (await get('/v1/transactions')).filter(row => view.matches(row.transactional_id))
      .sort((a, b) => isOpen(b) - isOpen(a));
    await Promise.allSettled(rows.slice(offsetOf(view), offsetOf(view) + PAGE_SIZE).filter(isOpen).map(async row =>
      Object.assign(row, await get(url`/v1/transactions/${row.transactional_id}`, view.signal))));
    return rows;
  }
  return [
    hint('A read_committed consumer waits at the first open transaction of a partition.'),
    allows('DESCRIBE')
      && view.panel(overview, now => hangingSection(hangingIn(now)), { events: ['sample'], initial: '' }),
    toolbar(view.filter('Filter transactional ids')),
    view.panel(load, rows => pagedTable(view, 'Transactions', [
      ['Transactional id', row => row.transactional_id, 'wrap'], ['State', stateOf],
      ['Open for', row => duration(row.started_ms && Math.max(0, Date.now() - row.started_ms)), 'num'],
      ['Partitions', row => firstOf(row.partitions?.map(partitionName) ?? [], 6), 'wrap.wide'],
      ['Producer id', row => row.producer_id, 'num.wide'], ['Coordinator', row => nodeTag(row.coordinator), 'wide'],
      ['', row => row.state === 'Ongoing' && row.started_ms && actionButton('Abort', abort(row))],
    ], rows, 'No transactional producers.', row => row.transactional_id), { every: 2000, watch: LIST_QUERY }),
  ];
}
