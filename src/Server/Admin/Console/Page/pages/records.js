// The records of all partitions: search, pages and live tail.
import { fill, h } from '../lib/dom.js';
import { Feed } from '../lib/feed.js';
import { byteRate, bytes, duration, firstOf, fromBase64, hex, plural, timestamp } from '../lib/format.js';
import { changeButton, openAction } from '../ui/dialogs.js';
import { field, fieldSet, lines, list } from '../ui/forms.js';
import { button, empty, hint, meter, note, options, pill, soft, table, toolbar } from '../ui/widgets.js';
import { exportRecords } from '../actions/export.js';
import { deadLetterReason, openReplay } from '../actions/topics.js';
import { openRecord } from './record.js';

const MODES = [
  ['text', 'Text', 'Search keys, values and headers, or $.total > 100'], ['regex', 'Regex', 'order-\\d+'],
  ['key', 'Key', 'The exact key'], ['header', 'Header', 'name or name=value'],
  ['where', 'JSON field', '$.customer.id = 17 and $.total > 100'],
];
const FILTERS = [
  field('from_ms', 'From time', { type: 'time' }), field('to_ms', 'To time', { type: 'time' }),
  field('from_offset', 'From offset', { type: 'integer' }), field('to_offset', 'To offset', { type: 'integer' }),
  field('partitions', 'Partitions', { placeholder: '0, 3' }), field('key', 'Key', { type: 'verbatim' }),
  field('header', 'Headers, one per line', { rows: 1 }), field('where', 'JSON conditions, one per line', { rows: 1 }),
  field('ignore_case', 'Ignore case', { type: 'checkbox' }),
  field('uncommitted', 'Open and aborted transactions', { type: 'checkbox' }),
  field('raw', 'Do not decode by schema', { type: 'checkbox' }),
];
const FIRST_PAGE = { before: null, after: null };

const idOf = record => `${record.partition}-${record.offset}`;
const activeFilters = view => FILTERS.filter(({ name }) => view.query[name]);

/** Converts the query of the page's address to that of the search route. */
function searchQuery({ query }) {
  const { uncommitted, ...result } = Object.fromEntries(FILTERS.map(({ name }) => [name, query[name]]));
  const [mode] = MODES.find(([name]) => name === query.by) ?? MODES[0];
  Object.assign(result, { header: lines(query.header), where: lines(query.where), order: query.order ?? 'newest',
    partitions: list(query.partitions).join(), committed: uncommitted && 'false' });
  return { ...result, [mode]: [result[mode], query.q].flat() };
}

export function recordsTab(view, topic) {
  const status = h('div.status'), messages = h('div'), rows = h('div.records.cards'), footer = h('div.pager');
  const feed = new Feed(topic, draw), load = () => feed.load(searchQuery(view), view.query);
  const go = changes => {
    view.set({ ...FIRST_PAGE, ...changes }, true);
    load();
  };
  const stop = () => {
    feed.stop();
    view.set({ live: null });
    draw();
  };
  const open = record => {
    if (view.query.live) stop();
    openRecord(view, topic, idOf(record));
  };
  const tail = button('', () => view.query.live ? stop() : go({ live: true, order: null }), 'tail');
  const form = searchForm(view, go, tail, button('Export', () => openAction(exportRecords(topic, searchQuery(view)))));

  function caseHint() {
    const { text, regex, ignore_case } = searchQuery(view), ignore = () => {
      form.elements.ignore_case.checked = true;
      form.requestSubmit();
    };
    if (![text, regex].flat().some(Boolean)) return /\p{L}/u.test(view.query.q ?? '') && ' Letter case counts.';
    return !ignore_case && [' Letter case counts. ', button('Ignore case', ignore, 'small')];
  }

  function draw() {
    const { live, order, before, after, q } = view.query, { records, progress, isSearching } = feed;
    const step = (text, cursor, name) =>
      button(text, () => go({ [name]: cursor, live: null }), 'small', { disabled: !cursor || isSearching });
    const steps = () => [step('Newer', !live && feed.newer, 'after'), step('Older', feed.older, 'before')];
    const hasLetters = records.some(record => deadLetterReason(topic, record));
    form.elements.order.value = order ?? '';
    fill(tail, live ? 'Pause' : 'Live tail');
    fill(status, h('span.soft', { role: 'status', 'aria-busy': String(isSearching) }, statusText(feed, live)),
      h('span', isSearching && [meter(progress?.scanned_bytes / progress?.total_bytes), button('Stop', stop, 'small')]),
      h('div.row', hasLetters && changeButton('Replay dead letters', () => openReplay(topic), 'small'), steps()));
    fill(messages, warnings(feed));
    fill(rows, records.length ? recordTable(view, records, open, hasLetters && topic)
      : progress?.type === 'end' && !progress.errors.length && empty(
        before || after ? 'No more records in this direction.'
        : q || activeFilters(view).length ? ['No record matches.', caseHint()]
          : 'This topic has no records, or only uncommitted ones.'));
    fill(footer, records.length > 20 && steps());
  }

  view.signal.addEventListener('abort', () => feed.stop());
  view.on('records', load);
  load();
  if (view.query.record) queueMicrotask(() => openRecord(view, topic, view.query.record));
  return [hint('Each leader searches its own partitions, and sends only the matching records.'),
    form, status, messages, rows, footer];
}

function searchForm(view, go, ...buttons) {
  const filters = fieldSet(FILTERS.map(item => ({ ...item, optional: true, value: view.query[item.name] })));
  const error = h('div'), box = h('div.filters', { hidden: !activeFilters(view).length }, filters.element);
  const by = h('select', { 'aria-label': 'Search by', value: view.query.by, onchange: update }, options(MODES));
  const text = h('input.grow', { type: 'search', 'aria-label': 'Search', value: view.query.q, oninput: () => {
    if (by.value === 'text' && /^\$[.[]/.test(text.value)) by.value = 'where';
    update();
  } });
  const order = h('select', { name: 'order', 'aria-label': 'Order', onchange: () => order.form.requestSubmit() },
    options([['', 'Newest first'], ['oldest', 'Oldest first']]));
  const toggle = button('', () => {
    box.hidden = !box.hidden;
    update();
  });

  function update() {
    text.placeholder = MODES[by.selectedIndex]?.[2] ?? '';
    toggle.ariaExpanded = !box.hidden;
    fill(toggle, 'Filters', activeFilters(view).length > 0 && ` (${activeFilters(view).length})`);
  }

  function onsubmit(event) {
    event.preventDefault();
    fill(error);
    try {
      go({ ...filters.read(), q: text.value, by: by.value !== 'text' && by.value, order: order.value,
        live: !order.value && view.query.live });
    } catch (failure) {
      fill(error, note('bad', failure.message));
    }
    update();
  }

  update();
  return h('form', { role: 'search', onsubmit },
    toolbar(by, text, h('button', 'Search'), toggle, order, buttons), box, error);
}

function statusText({ records, progress, isSearching, isSampled }, live) {
  if (live && !isSearching) {
    return [pill('Live', 'good'), isSampled && ' Showing the newest records. Pause to page through all.'];
  }
  const state = isSearching ? 'Searching… ' : progress?.type === 'end' ? '' : 'Stopped. ';
  return [state, progress && `${plural(records.length, 'record')} · scanned ${bytes(progress.scanned_bytes)} of ${
    bytes(progress.total_bytes)} in ${duration(progress.elapsed_ms)} (${byteRate(progress.bytes_per_second)})`];
}

const warnings = ({ error, progress }) => [
  error && note('bad', error.message),
  progress?.waiting.length > 0 && note('warn',
    `Waiting for partition ${firstOf(progress.waiting, 10)}. `, progress.waiting_cause),
  progress?.errors.length > 0 && note('warn', 'The results are incomplete. ',
    firstOf(progress.errors.map(({ partition, message }) => `Partition ${partition}: ${message}`), 3)),
];

function preview(data, needle) {
  if (!data?.size) return soft(data ? 'empty' : 'null');
  if (data.format === 'base64') return [pill('hex'), ' ', hex(fromBase64(data.text))];
  const visible = Math.max(24, (innerWidth - 850) / 8); // an estimate of the characters that fit before a match
  const at = needle ? data.text.indexOf(needle) : -1;
  const start = at > visible ? Math.min(at - visible / 2, data.text.length - visible) : 0;
  return [data.schema && [pill(data.schema.type, 'accent'), ' '], start > 0 && '…',
    at < 0 ? data.text : [data.text.slice(start, at), h('mark', needle), data.text.slice(at + needle.length)],
    data.is_cut && '…'];
}

function recordTable(view, records, open, deadLetterTopic) {
  const needle = !view.query.by && view.query.q;
  // A plain click reaches the row. With a modifier key, the browser opens the link.
  const onclick = event => event.ctrlKey || event.metaKey ? event.stopPropagation() : event.preventDefault();
  return table('Records', [
    ['Time', record =>
      h('a', { href: view.address({ record: idOf(record), live: null }), onclick }, timestamp(record.timestamp_ms))],
    ['Partition', record => record.partition, 'num.partition'], ['Offset', record => record.offset, 'num.offset'],
    ['Key', record => preview(record.key, needle), 'mono.clip'],
    deadLetterTopic && ['Reason', record => deadLetterReason(deadLetterTopic, record), 'wrap.reason'],
    ['Value', record => preview(record.value, needle), 'mono.clip.value'],
    ['Bytes', record => record.value?.size, 'num.soft.extra'],
  ], records, { key: idOf, onclick: open });
}
