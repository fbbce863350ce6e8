// The metadata log, as sentences and as JSON.
import { h } from '../lib/dom.js';
import { emit } from '../lib/api.js';
import { dateTime, shorten } from '../lib/format.js';
import { pretty, stringify } from '../lib/json.js';
import { loadRecords, sentence } from '../lib/sentences.js';
import { LIST_QUERY, PAGE_SIZE, noRows, offsetOf, pager } from '../ui/lists.js';
import { code, heading, hint, soft, toolbar } from '../ui/widgets.js';

/** Lists metadata records, newest first. */
export const recordLog = (view, load) => view.panel(load, records => {
  const rows = records.map(record => ({ ...record, json: stringify(record.data), text: sentence(record) }))
    .filter(row => view.matches(`${row.type} ${row.text ?? ''} ${row.json}`)).reverse();
  return !rows.length ? noRows(view, 'This node remembers no such records.') : [
    h('ol.log', rows.slice(offsetOf(view), offsetOf(view) + PAGE_SIZE).map(row => h('li', { 'data-key': row.offset },
      h('time', dateTime(row.timestamp_ms)),
      h('details', h('summary', row.text ?? shorten(row.json, 90)), code(pretty(row.json))),
      h('small.wide', soft(`${row.type} · ${row.offset}`))))),
    pager(view, rows.length),
  ];
}, { events: ['committed', 'connected'], watch: [...LIST_QUERY, 'paused'] });

export function metadataPage(view) {
  let records, loadedAs;
  view.on('heartbeat', () => view.query.show && emit('committed'));
  async function load() {
    const { paused, show } = view.query;
    if (!records || !paused || show !== loadedAs) records = await loadRecords(`limit=1000&decisions=${!show}`);
    loadedAs = show;
    return records;
  }
  return [
    heading('Metadata log'),
    hint('This log replaces ZooKeeper. It holds topics, leaders and settings, and every broker applies it in order.'),
    toolbar(view.filter('Filter the last 1,000 records'),
      view.select('Show', 'show', [['', 'Changes'], ['all', 'With heartbeats']]),
      view.select('Updates', 'paused', [['', 'Live'], ['true', 'Paused']])),
    recordLog(view, load),
  ];
}
