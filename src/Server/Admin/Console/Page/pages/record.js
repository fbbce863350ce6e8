// One record in full.
import { fill, h } from '../lib/dom.js';
import { search, url } from '../lib/api.js';
import { hex, hexDump, plural, storedBytes, timestamp, toBase64 } from '../lib/format.js';
import { isJson, readable } from '../lib/json.js';
import { openDialog, writeButton } from '../ui/dialogs.js';
import { button, code, copyButton, empty, facts, jsonCode, link, note, pill, section, soft } from '../ui/widgets.js';
import { jsonLine } from '../actions/export.js';
import { produce } from '../actions/produce.js';
import { deadLetterReason, openReplay } from '../actions/topics.js';

const FORMATS = {
  JSON: data => (data.shown?.format === 'json' ? data.shown : data).text,
  Text: data => new TextDecoder('utf-8', { ignoreBOM: true }).decode(storedBytes(data)),
  Hex: data => hexDump(storedBytes(data)),
  Base64: data => toBase64(storedBytes(data)),
};

function schemaLink({ subject, version, id, is_deleted: isDeleted }) {
  const text = `${subject}, version ${version}, id ${id}`;
  return isDeleted ? [text, soft(' (deleted)')] : link(url`#/schemas/${subject}?version=${version}`, text);
}

function payload(title, data) {
  if (!data) return section(title, soft(title === 'Value' ? 'null (a tombstone in a compacted topic)' : 'null'));
  const element = h('div'), hasJson = data.format === 'json' && isJson(data.text), { schema, shown } = data;
  const chosen = shown?.format === 'json' ? undefined : shown?.format;
  const names = [chosen, hasJson && 'JSON', 'Text', 'Hex', 'Base64'].filter(Boolean);
  const textOf = format => format === chosen ? shown.text : FORMATS[format](data);
  const show = format => fill(element, section(
    [h('span', title, ' ', h('small', plural(data.size, 'byte'))),
      h('div.segments', { role: 'group', 'aria-label': `${title} view` }, names
        .map(name => button(name, () => show(name), 'small', { 'aria-pressed': String(name === format) }))),
      copyButton(`Copy ${title.toLowerCase()}`, () => textOf(format))],
    schema && h('p', pill(schema.type, 'accent'), ' ', schemaLink(schema)),
    data.encoding && h('p', pill('MessagePack', 'accent')),
    h(format === 'Hex' ? 'div.hex' : 'div',
      format === 'JSON' ? jsonCode(readable(textOf(format))) : code(textOf(format)))));
  show(!chosen && data.format === 'base64' ? 'Hex' : names[0]);
  return element;
}

function details(view, topic, record, close) {
  const { batch, headers } = record, reason = deadLetterReason(topic, record);
  const headerValue = value => !value ? soft('null')
    : value.format === 'base64' ? [pill('hex'), ' ', hex(storedBytes(value))] : h('code', value.text);
  return h('div',
    h('div.row', !view.isReadOnly && writeButton('Produce again', () => {
      close();
      produce(topic, record);
    }, 'small'), reason && writeButton('Replay', () => openReplay(topic, record), 'small'),
    copyButton('Copy record', () => jsonLine(record, true)), copyButton('Copy link', () => location.href)),
    reason && note('warn', reason), payload('Key', record.key), payload('Value', record.value),
    section([h('span', 'Headers ', headers.length > 0 && h('small', headers.length))],
      headers.length ? facts(...headers.map(({ name, value }) => [name, headerValue(value)])) : soft('None')),
    section('Producer', facts(
      [batch.is_append_time ? 'Log append time' : 'Create time',
        [timestamp(record.timestamp_ms), soft(` (${record.timestamp_ms})`)]],
      ['Producer id', batch.producer_id < 0 ? 'None (not idempotent)'
        : `${batch.producer_id}, epoch ${batch.producer_epoch}, sequence ${batch.sequence}`],
      ['Transactional', batch.is_transactional ? 'Yes' : 'No'], ['Compression', batch.compression],
      ['Leader epoch', batch.leader_epoch])));
}

/** Returns the `record`, or the `problem` as a note. */
async function read(view, topic, id, signal, preview) {
  const [partitions, offset = 0] = id.split('-'), { raw, key_format } = view.query;
  try {
    const { records: [record], progress } = await search(topic, { partitions, from_offset: offset, to_offset: offset,
      committed: 'false', raw, msgpack: !raw, key_format, preview }, signal);
    return { record, problem: !record && note('warn', progress.errors[0]?.message
      ?? 'There is no record at this offset. It may have been deleted, or removed by retention or compaction.') };
  } catch (error) {
    return { problem: note('bad', error.message) };
  }
}

/** Sums up what can change about a stored record. */
const stateOf = ({ record, problem }) =>
  record ? [record.key, record.value].map(data => data?.schema?.is_deleted).join() : problem.textContent;

/** Opens the panel for records, beside the list if the window has room. `move` gets -1 or 1.
 *  `show` takes the id "partition-offset", and `enable` a function that says if a move is possible. */
export function openPanel(view, topic, move, onclose) {
  const body = h('div', empty('Loading…')), isBeside = matchMedia('(min-width: 1200px)').matches;
  const steps = [['Previous', -1, 'ArrowLeft'], ['Next', 1, 'ArrowRight']].map(([text, step, key]) =>
    ({ step, key, element: button(text, () => move(step), 'small', { 'aria-keyshortcuts': key }) }));
  const dialog = openDialog('Record', isBeside ? 'drawer.beside' : 'drawer', body), title = dialog.querySelector('h2');
  let request;
  title.ariaLive = 'polite';
  title.after(...steps.map(({ element }) => element));
  if (!isBeside) dialog.setAttribute('closedby', 'any');
  dialog.addEventListener('close', onclose);
  addEventListener('keydown', ({ key, target, altKey, metaKey, shiftKey }) => {
    const isElsewhere = target.closest('form') || document.querySelector(':modal:not(.drawer)');
    if (altKey || metaKey || shiftKey || isElsewhere) return;
    if (key === 'Escape') dialog.close();
    if (!target.matches('pre, .scroll')) steps.find(one => one.key === key)?.element.click();
  }, { signal: dialog.signal });
  return {
    // A disabled button would lose the focus.
    enable: canMove => steps.forEach(({ step, element }) => { element.ariaDisabled = !canMove(step); }),
    close: () => dialog.close(),
    show(id) {
      request?.abort();
      request = new AbortController();
      const signal = AbortSignal.any([request.signal, dialog.signal]);
      title.textContent = dialog.ariaLabel = `Partition ${id.replace('-', ', offset ')}`;
      body.inert = true;
      let shown;
      view.follow(async () => {
        // One byte of a record is enough to see that it is still there.
        if (shown && shown === stateOf(await read(view, topic, id, signal, 1))) return;
        const found = await read(view, topic, id, signal);
        if (signal.aborted) return;
        shown = stateOf(found);
        body.replaceChildren(found.problem || details(view, topic, found.record, () => dialog.close()));
        body.inert = false;
      }, { signal });
    },
  };
}
