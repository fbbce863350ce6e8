// The records of all partitions: search, pages and live tail.
import { get, url } from '../lib/api.js';
import { fill, h } from '../lib/dom.js';
import { Feed } from '../lib/feed.js';
import { byteRate, bytes, duration, firstOf, plural, timestamp, utf8 } from '../lib/format.js';
import { recall, remember } from '../lib/remembered.js';
import { openAction, writeButton } from '../ui/dialogs.js';
import { field, fieldSet, lines, list } from '../ui/forms.js';
import { preview } from '../ui/preview.js';
import { showSaved } from '../ui/saved.js';
import { button, empty, hint, meter, note, options, pill, soft, table, toolbar } from '../ui/widgets.js';
import { VALUE, chooseColumns, dataIn, envelopeColumns, isPath, titleOf, withSearched } from '../actions/columns.js';
import { exportRecords } from '../actions/export.js';
import { KEY_LABELS } from '../actions/produce.js';
import { deadLetterReason, openReplay } from '../actions/topics.js';
import { otherTopics } from './other-topics.js';
import { openPanel } from './record.js';

const MODES = [
  ['text', 'Text', 'Search keys, values and headers, or $.total > 100'], ['regex', 'Regex', 'order-\\d+'],
  ['key', 'Key', 'The exact key'], ['header', 'Header', 'name or name=value'],
  ['where', 'JSON field', '$.customer.id = 17 and ($.total > 100 or $.express = true)'],
];
const FILTERS = [
  field('from_ms', 'From time', { type: 'time' }), field('to_ms', 'To time', { type: 'time' }),
  field('from_offset', 'From offset', { type: 'integer' }), field('to_offset', 'To offset', { type: 'integer' }),
  field('partitions', 'Partitions', { placeholder: '0, 3' }), field('key', 'Key', { type: 'verbatim' }),
  field('header', 'Headers, one per line', { rows: 1 }), field('where', 'JSON conditions, one per line', { rows: 1 }),
  field('topics', 'Also search these topics', { placeholder: 'payments, orders.*' }),
  field('ignore_case', 'Ignore case', { type: 'checkbox' }),
  field('uncommitted', 'Open and aborted transactions', { type: 'checkbox' }),
  field('raw', 'Do not decode schemas and MessagePack', { type: 'checkbox' }),
];
// The form uuid is text, which the list shows as it is stored.
const KEY_FORMATS = [['', 'Keys as stored'], ...Object.entries(KEY_LABELS).filter(([name]) => name !== 'uuid')
  .map(([name, label]) => [name, `Keys as ${label}`])];
const SHORT_TEXT = 20;
const FIRST_PAGE = { before: null, after: null, topic_id: null };

const idOf = record => `${record.partition}-${record.offset}`;
const sizeOf = ({ key, value, headers }) => headers.reduce(
  (sum, header) => sum + utf8(header.name).length + (header.value?.size ?? 0), (key?.size ?? 0) + (value?.size ?? 0));
const activeFilters = view => FILTERS.filter(({ name }) => view.query[name]);

/** Converts the query of the page's address to that of the search route. */
function searchQuery({ query }) {
  const { uncommitted, ...result } = Object.fromEntries(FILTERS.map(({ name }) => [name, query[name]]));
  const [mode] = MODES.find(([name]) => name === query.by) ?? MODES[0];
  Object.assign(result, { header: lines(query.header), where: lines(query.where), order: query.order ?? 'newest',
    partitions: list(query.partitions).join(), committed: uncommitted && 'false', msgpack: !query.raw,
    key_format: query.key_format });
  return { ...result, [mode]: [result[mode], query.q].flat() };
}

export function recordsTab(view, topic) {
  const status = h('div.status'), messages = h('div'), rows = h('div.records.cards'), footer = h('div.pager');
  const feed = new Feed(topic, view.query.topic_id, draw), saved = h('span.saved');
  const others = otherTopics(view, topic);
  let panel, suggested, isRecreated = false;
  const columns = () => view.query.columns ? lines(view.query.columns) : suggested ?? [VALUE];
  const load = () => feed.load({ ...searchQuery(view), topics: null, field: columns().filter(isPath),
    where_fields: true, dates: true }, view.query);
  const go = changes => {
    view.set({ ...FIRST_PAGE, ...changes }, true);
    if ('q' in changes) others.load(searchQuery(view));
    return load();
  };
  const pageAt = cursor => ({ ...cursor, topic_id: feed.topicId, live: null });
  const restart = () => {
    view.set(FIRST_PAGE);
    others.load(searchQuery(view));
    load();
  };
  const setColumns = chosen => {
    remember('columns', topic, chosen);
    view.set({ columns: chosen.join('\n') });
    load();
  };
  const keyFormat = h('select', { 'aria-label': 'Key format', onchange: () => {
    remember('keys', topic, lines(keyFormat.value));
    view.set({ key_format: keyFormat.value });
    load();
    if (view.query.record) panel?.show(view.query.record);
  } }, options(KEY_FORMATS));
  const stop = () => {
    feed.stop();
    // The address keeps the paused records, for the Back button and for a link.
    if (view.query.live) view.set(pageAt({ before: feed.progress?.newer }));
    draw();
  };
  const currentLink = () => rows.querySelector('[aria-current]');
  const open = id => {
    panel ??= openPanel(view, topic, move, () => {
      if (!document.querySelector(':modal')) currentLink()?.focus();
      panel = null;
      view.set({ record: null });
      draw();
    });
    view.set({ record: id });
    panel.show(id);
    draw();
    currentLink()?.scrollIntoView({ block: 'nearest' });
  };
  const choose = record => {
    if (view.query.live) stop();
    open(idOf(record));
  };
  const tail = button('', () => view.query.live ? stop() : form.run({ live: true, order: null }), 'tail');
  const form = searchForm(view, go, keyFormat, tail, button('Export', () => form.runIfEdited()
    && openAction(exportRecords(topic, { ...searchQuery(view), topic_id: feed.topicId }, columns()))));

  async function followTopic() {
    const { topic_id: id } = await get(url`~/topics/${topic}`, view.signal);
    if (feed.topicId ? feed.topicId !== id : feed.error?.status === 404) {
      isRecreated = !!feed.topicId;
      feed.topicId = id;
      panel?.close();
      restart();
    } else if (await feed.hasDeletedRecords(view.signal)) {
      load();
    } else if (!view.query.live) {
      await feed.lookForNewHits();
      if (feed.hasNewHits && !feed.records.length) restart();
    }
  }

  /** Returns the `record` above or below the open one, or the `page` that has it. */
  function neighbour(step) {
    const at = feed.records.findIndex(record => idOf(record) === view.query.record), record = feed.records[at + step];
    if (at < 0) return null;
    if (record) return { record };
    const page = (step > 0) === (view.query.order === 'oldest') ? { after: feed.newer } : { before: feed.older };
    return !feed.isSearching && (page.after || page.before) ? { page } : null;
  }

  async function move(step) {
    const { record, page } = neighbour(step) ?? {}, from = view.query.record;
    if (page) await go(pageAt(page));
    const next = page ? feed.records.at(step > 0 ? 0 : -1) : record;
    if (next && view.query.record === from && !view.signal.aborted) choose(next);
  }

  function caseHint() {
    const { text, regex, key, header, where, ignore_case } = searchQuery(view), ignore = () => {
      form.elements.ignore_case.checked = true;
      form.requestSubmit();
    };
    const values = where.map(condition => condition?.match(/[=<>~]\s*("[^"]*|'[^']*|\S+)/g));
    const hasCase = /\p{LC}/u.test([text, regex, key, header, values].join());
    return hasCase && !ignore_case && [' ', button('Ignore case', ignore, 'small')];
  }

  function draw() {
    const { live, order, before, after, q } = view.query, { records, progress, isSearching } = feed;
    if (!view.query.columns && suggested === undefined && records.length) {
      suggested = envelopeColumns(records);
      if (suggested?.some(isPath)) return void load();
    }
    const step = (text, cursor, name) =>
      button(text, () => go(pageAt({ [name]: cursor })), 'small', { disabled: !cursor || isSearching });
    const steps = () => [step('Newer', !live && feed.newer, 'after'), step('Older', feed.older, 'before')];
    const hasLetters = records.some(record => deadLetterReason(topic, record));
    form.elements.order.value = order ?? '';
    fill(tail, live ? 'Pause' : 'Live tail');
    fill(status, h('span.soft', { role: 'status', 'aria-busy': String(isSearching) }, statusText(feed, live)),
      h('span', isSearching && [meter(progress?.scanned_bytes / progress?.total_bytes), button('Stop', stop, 'small')]),
      saved, h('div.row', hasLetters && writeButton('Replay dead letters', () => openReplay(topic), 'small'),
        button('Columns', () => chooseColumns(topic, feed.records, columns(), setColumns), 'small'), steps()));
    showSaved(saved, view.path, topic,
      Object.fromEntries(['q', 'by', ...FILTERS.map(({ name }) => name)].map(name => [name, view.query[name]])));
    panel?.enable(neighbour);
    fill(messages, isRecreated && note('warn', 'This topic was deleted and created again. The list shows the new one.'),
      warnings(feed));
    fill(rows, records.length ? recordTable(view, records, columns(), choose, hasLetters && topic)
      : progress?.type === 'end' && !progress.errors.length && empty(
        before || after ? 'No more records in this direction.'
        : q || activeFilters(view).length ? [progress.summary, caseHint()]
          : 'This topic has no records, or only uncommitted ones.'));
    fill(footer, records.length > 20 && steps());
  }

  view.signal.addEventListener('abort', () => feed.stop());
  view.on('records', restart);
  if (!view.query.columns) view.set({ columns: recall('columns', topic).join('\n') });
  if (!view.query.key_format) view.set({ key_format: recall('keys', topic)[0] });
  keyFormat.value = view.query.key_format ?? '';
  load();
  others.load(searchQuery(view));
  view.follow(followTopic, { events: ['committed'] });
  if (view.query.record) queueMicrotask(() => open(view.query.record));
  return [hint('Each leader searches its own partitions, and sends only the matching records.'),
    form, others.totals, status, messages, rows, footer, others.element];
}

/** Returns the form. Its `run` starts the search that is typed, with `changes` to the address, and `runIfEdited` does
 *  so unless the list shows that search. Both return false if a field is invalid. */
function searchForm(view, go, ...buttons) {
  const filters = fieldSet(FILTERS.map(item => ({ ...item, optional: true, value: view.query[item.name] })));
  const error = h('div'), box = h('div.filters', { hidden: !activeFilters(view).length }, filters.element);
  const by = h('select', { 'aria-label': 'Search by', value: view.query.by, onchange: update }, options(MODES));
  const text = h('input.grow', { type: 'search', 'aria-label': 'Search', value: view.query.q, oninput: () => {
    if (by.value === 'text' && /^\$([.[]| ?=)/.test(text.value)) by.value = 'where';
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

  function withTyped(use) {
    fill(error);
    try {
      use({ ...filters.read(), q: text.value, by: by.value !== 'text' && by.value, order: order.value,
        live: !order.value && view.query.live });
    } catch (failure) {
      fill(error, note('bad', failure.message));
    }
    update();
    return !error.hasChildNodes();
  }

  const run = changes => withTyped(typed => go({ ...typed, ...changes }));
  const runIfEdited = () => withTyped(typed => view.address(typed) !== view.address({}) && go(typed));
  const onsubmit = event => {
    event.preventDefault();
    run();
  };
  update();
  const form = h('form.search', { role: 'search', onsubmit },
    toolbar(h('div.query', by, text, h('button', 'Search')), toggle, order, buttons), box, error);
  return Object.assign(form, { run, runIfEdited });
}

function statusText({ records, progress, isSearching, isSampled, older, newer, hasNewHits }, live) {
  if (live && !isSearching) {
    return [pill('Live', 'good'), isSampled && ' Showing the newest records. Pause to page through all.'];
  }
  const state = isSearching ? 'Searching… ' : progress?.type === 'end' ? '' : 'Stopped. ';
  const count = `${plural(records.length, 'record')}${!isSearching && (older || newer) ? ' on this page' : ''}`;
  return [state, hasNewHits && h('b', 'Newer records have arrived. '),
    progress && [count, h(isSearching ? 'span' : 'span.wide',
      ` · scanned ${bytes(progress.scanned_bytes)} of ${bytes(progress.total_bytes)} in ${
        duration(progress.elapsed_ms)} (${byteRate(progress.bytes_per_second)})`)]];
}

const warnings = ({ error, progress }) => [
  error && note('bad', error.message),
  progress?.waiting.length > 0 && note('warn',
    `Waiting for partition ${firstOf(progress.waiting, 10)}. `, progress.waiting_cause),
  progress?.errors.length > 0 && note('warn', 'The results are incomplete. ',
    firstOf([...Map.groupBy(progress.errors, one => one.message)].map(([message, all]) =>
      `Partition${all.length > 1 ? 's' : ''} ${firstOf(all.map(one => one.partition), 10)}: ${message}`), 3)),
  progress?.warnings?.map(text => note('warn', text)),
];

/** The searched and the chosen columns, each as [title, data of a record]. A missing field is undefined. */
function dataColumns(view, records, chosen, needle) {
  const hidesMatch = ({ value, fields = {} }) =>
    [value, value?.shown].some(data => data?.text.includes(needle))
    && !Object.values(fields).some(text => text?.includes(needle));
  const isBlank = ({ value, fields }) => value && fields && Object.values(fields).every(text => text === null);
  const needsValue = (needle && records.some(hidesMatch)) || (!view.query.columns && records.some(isBlank));
  return withSearched(needsValue ? [...chosen, VALUE] : chosen, searchQuery(view), records)
    .map(column => [titleOf(column), record => dataIn(record, column, view.query.ignore_case)]);
}

/** Leaves out the start that long texts share, up to a separator, because a narrow column would show only that. */
function withoutCommonStart(records, dataOf) {
  const texts = records.map(dataOf).filter(data => data && data.format !== 'base64').map(data => data.text);
  let start = texts.some(text => text.length > SHORT_TEXT) ? /^[\w.:/-]*/.exec(texts[0])[0] : '';
  while (!texts.every(text => text.startsWith(start))) start = start.slice(0, -1);
  const { length } = /^(?:[a-z/].*[./])?/i.exec(start)[0];
  return data => length && data?.text.length > length && data.format !== 'base64'
    ? { ...data, text: `…${data.text.slice(length)}` } : data;
}

function recordTable(view, records, chosen, open, deadLetterTopic) {
  const needle = !view.query.by && view.query.q, columns = dataColumns(view, records, chosen, needle);
  const column = ([title, dataOf], i) => {
    const isLast = i === columns.length - 1, shorten = isLast ? data => data : withoutCommonStart(records, dataOf);
    const cell = data => h('span', { 'data-label': title !== 'Value' && title, title: !isLast && data?.text },
      data === undefined ? soft('–') : preview(shorten(data), needle, 1 / columns.length));
    const name = (title || '""').split(/(?<=\.)/).map(part => [part, h('wbr')]);
    return [h('span.path', name), record => cell(dataOf(record)), isLast ? 'mono.clip.value' : 'mono.clip'];
  };
  const time = ms => timestamp(ms).split(/(\d\d:\d\d:\S+)/)
    .map((part, i, parts) => parts.length > 1 && i !== 1 ? h('span.day', part) : part);
  // A plain click reaches the row. With a modifier key, the browser opens the link.
  const onclick = event => event.ctrlKey || event.metaKey ? event.stopPropagation() : event.preventDefault();
  return table('Records', [
    ['Time', record => h('a', { href: view.address({ record: idOf(record), live: null }), onclick,
      'aria-current': idOf(record) === view.query.record && 'true' }, time(record.timestamp_ms))],
    ['Partition', record => record.partition, 'num.partition'], ['Offset', record => record.offset, 'num.offset'],
    ['Key', record => preview(record.key, needle), 'mono.clip'],
    deadLetterTopic && ['Reason', record => deadLetterReason(deadLetterTopic, record), 'wrap.reason'],
    ...columns.map(column),
    ['Bytes', sizeOf, 'num.soft.extra'],
  ], records, { key: idOf, onclick: open });
}
