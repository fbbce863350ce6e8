// The metadata log, as sentences and as JSON.
import { h } from '../lib/dom.js';
import { emit } from '../lib/api.js';
import { dateTime, plural, shorten } from '../lib/format.js';
import { pretty, stringify } from '../lib/json.js';
import { loadElections, loadRecords, sentence } from '../lib/sentences.js';
import { LIST_QUERY, PAGE_SIZE, noRows, offsetOf, pager } from '../ui/lists.js';
import { code, heading, hint, link, soft, toolbar } from '../ui/widgets.js';

const LIMIT = 1000, FILTERED_LIMIT = 5000;

const reachOf = (view, records) => records.length > 0 && h('p', h('small', soft(
  `${view.query.filter ? 'The filter has searched' : 'These are'} the last ${plural(records.length, 'record')}, since ${
    dateTime(records[0].timestamp_ms)}. `, link('#/events', 'Events'), ' also has older changes, and who made them.')));

/** Lists metadata records, newest first. */
export const recordLog = (view, load) => view.panel(load, records => {
  const rows = records.map(record => ({ ...record, json: stringify(record.data), text: sentence(record) }))
    .filter(row => view.matches(`${row.type} ${row.text ?? ''} ${row.json}`)).reverse();
  return !rows.length ? [noRows(view, 'This node remembers no such records.'), reachOf(view, records)] : [
    h('ol.log', rows.slice(offsetOf(view), offsetOf(view) + PAGE_SIZE).map(row => h('li',
      { 'data-key': row.offset ?? row.json },
      h('time', dateTime(row.timestamp_ms)),
      h('details', h('summary', row.text ?? shorten(row.json, 90)), code(pretty(row.json))),
      h('small.wide', soft([row.type, row.offset].filter(part => part !== undefined).join(' · ')))))),
    pager(view, rows.length), reachOf(view, records),
  ];
}, { every: 15_000, events: ['committed', 'connected', 'noted'], watch: [...LIST_QUERY, 'paused'] });

async function loadWithElections(query) {
  const [records, elections] = await Promise.all([loadRecords(query), loadElections()]);
  return [...elections.filter(one => one.timestamp_ms >= records[0]?.timestamp_ms), ...records]
    .sort((a, b) => a.timestamp_ms - b.timestamp_ms);
}

export function metadataPage(view) {
  let records, loadedAs;
  view.on('heartbeat', () => view.query.show && emit('committed'));
  async function load() {
    const { paused, show, filter } = view.query;
    if (!records || !paused || show !== loadedAs) {
      records = await loadWithElections(`limit=${filter ? FILTERED_LIMIT : LIMIT}&decisions=${!show}`);
    }
    loadedAs = show;
    return records;
  }
  return [
    heading('Metadata log'),
    hint('This log replaces ZooKeeper. It holds topics, leaders and settings, and every broker applies it in order.'),
    toolbar(view.filter('Filter the records'),
      view.select('Show', 'show', [['', 'Changes'], ['all', 'With heartbeats']]),
      view.select('Updates', 'paused', [['', 'Live'], ['true', 'Paused']])),
    recordLog(view, load),
  ];
}
