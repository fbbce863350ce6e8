import { get, url } from '../lib/api.js';
import { duration, firstOf, partitionName } from '../lib/format.js';
import { actionButton } from '../ui/dialogs.js';
import { LIST_QUERY, PAGE_SIZE, offsetOf, pagedTable } from '../ui/lists.js';
import { heading, hint, nodeTag, note, pill, toolbar } from '../ui/widgets.js';

const isOpen = row => /^(Ongoing|Prepare)/.test(row.state);

const abort = id => ({
  title: `Abort the transaction of ${id}`,
  danger: true,
  request: () => ['POST', url`/v1/transactions/${id}:abort`],
  command: () => ['transactions', 'fence', id],
  preview: () => note('warn', 'This fences the producer, and discards the records of its open transaction.'),
  done: () => 'Aborted the transaction.',
});

export function transactionsPage(view) {
  async function load() {
    const rows = (await get('/v1/transactions')).filter(row => view.matches(row.transactional_id))
      .sort((a, b) => isOpen(b) - isOpen(a));
    await Promise.allSettled(rows.slice(offsetOf(view), offsetOf(view) + PAGE_SIZE).filter(isOpen).map(async row =>
      Object.assign(row, await get(url`/v1/transactions/${row.transactional_id}`, view.signal))));
    return rows;
  }
  return [
    heading('Transactions'), hint('A read_committed consumer waits at the first open transaction of a partition.'),
    toolbar(view.filter('Filter transactional ids')),
    view.panel(load, rows => pagedTable(view, 'Transactions', [
      ['Transactional id', row => row.transactional_id, 'wrap'],
      ['State', row => pill(row.state, isOpen(row) ? 'warn' : '')],
      ['Open for', row => duration(row.started_ms && Math.max(0, Date.now() - row.started_ms)), 'num'],
      ['Partitions', row => firstOf(row.partitions?.map(partitionName) ?? [], 6), 'wrap.wide'],
      ['Producer id', row => row.producer_id, 'num.wide'], ['Coordinator', row => nodeTag(row.coordinator), 'wide'],
      ['', row => isOpen(row) && actionButton('Abort', abort(row.transactional_id))],
    ], rows, 'No transactional producers.', row => row.transactional_id), { every: 2000, watch: LIST_QUERY }),
  ];
}
