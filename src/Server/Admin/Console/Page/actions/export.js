// Saves the hits of a search as a file.
import { h } from '../lib/dom.js';
import { bytes, exact, firstOf, plural, storedBytes, sum, toBase64 } from '../lib/format.js';
import { RawJson, compact, depthOf, isJson, stringify } from '../lib/json.js';
import { searchAll } from '../lib/several.js';
import { field } from '../ui/forms.js';
import { note } from '../ui/widgets.js';
import { VALUE, dataIn, isPath, withSearched } from './columns.js';

const MAX_LENGTH = 250e6;
// `kraftsharp produce` reads lines with up to 64 levels, as many parsers do. Deeper JSON is written as a string.
const MAX_EMBEDDED_DEPTH = 60;
const SCHEMA_FORMATS = { AVRO: 'avro', JSON: 'json-schema', PROTOBUF: 'protobuf' };
// A spreadsheet would read these as a formula, a number, a date or a boolean. An apostrophe keeps them text.
const NOT_TEXT = /^([^\p{L}{["_]|(true|false)\s*$|(jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)[a-z]*\W*\d)/iu;

const textCell = data => data ? `"${NOT_TEXT.test(data.text) ? "'" : ''}${data.text.replaceAll('"', '""')}"` : '';
const numberCell = number => number < 1e15 ? number : `'${number}`;

const isEmbeddable = data => data?.format === 'json' && isJson(data.text) && depthOf(data.text) <= MAX_EMBEDDED_DEPTH;

function member(name, data, embedsJson) {
  if (data?.format === 'base64') return { [`${name}Base64`]: data.text };
  return { [name]: embedsJson && isEmbeddable(data) ? new RawJson(compact(data.text)) : data && data.text };
}

const headersOf = record => record.headers.map(({ name, value }) => ({ key: name, ...member('value', value) }));

/** The stored bytes of a key or value that is shown in another form, from which `kraftsharp produce` restores it.
 *  Plain JSON needs them too if it loses its spaces. */
function storedForm(data, embedsJson) {
  const { schema, encoding, base64 } = data ?? {};
  if (schema) return { format: SCHEMA_FORMATS[schema.type], schemaId: schema.id, schemaGuid: schema.guid, base64 };
  if (encoding) return { format: encoding, base64 };
  const isChanged = embedsJson && isEmbeddable(data) && compact(data.text) !== data.text;
  return isChanged ? { format: 'json', base64: toBase64(storedBytes(data)) } : undefined;
}

/** A record with the fields of `kraftsharp search --format json`. */
export const jsonLine = (record, embedsJson) => stringify({
  topic: record.topic, partition: record.partition, offset: record.offset, timestamp: record.timestamp_ms,
  ...member('key', record.key, embedsJson), ...member('value', record.value, embedsJson), headers: headersOf(record),
  keyStored: storedForm(record.key, embedsJson), valueStored: storedForm(record.value, embedsJson),
});

const csvLine = record => [
  textCell({ text: record.topic }), record.partition, numberCell(record.offset),
  new Date(Number(record.timestamp_ms)).toJSON() ?? `'${record.timestamp_ms}`,
  textCell(record.key), textCell(record.value), textCell({ text: stringify(headersOf(record)) }),
  record.key?.format ?? 'null', record.value?.format ?? 'null',
].join();

/** Leaves a number of the JSON value a number, unless a spreadsheet would round it, or change a string like "1.10". */
function fieldCell(data, { value }) {
  const text = data?.text ?? '', isNumber = /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text);
  const isExact = isNumber && text.replace(/\D/g, '').length <= 15
    && (String(Number(text)) === text || !value.text.includes(`"${text}"`));
  return isExact ? text : textCell(data);
}

/** The columns of the list follow the fixed ones, so that those have the same position in every file. */
function csvLines(records, chosen, query) {
  const columns = withSearched(chosen, query, records).filter(column => column !== VALUE);
  const cells = record => columns.map(column =>
    (isPath(column) ? fieldCell : textCell)(dataIn(record, column, query.ignore_case), record));
  return [
    ['\ufefftopic,partition,offset,timestamp,key,value,headers,key_format,value_format',
      ...columns.map(column => textCell({ text: isPath(column) ? `value${column.slice(1)}` : column }))],
    ...records.map(record => [csvLine(record), ...cells(record)]),
  ].map(line => `${line.join()}\r\n`);
}

function save(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

function summaryOf(topics) {
  const isSeveral = topics.length > 1, cut = topics.filter(one => one.has_more).map(one => one.topic);
  const counts = topics.map(one => `${exact(one.hits)} of ${one.topic}`);
  return [
    `Exported ${plural(sum(topics, one => one.hits), 'record')}${isSeveral ? `: ${firstOf(counts, 10)}` : ''}.`,
    ...cut.length ? [`The limit was reached${isSeveral ? ` in ${firstOf(cut, 10)}` : ''}.`] : [],
    ...topics.flatMap(one => one.warnings.map(text => isSeveral ? `${one.topic}: ${text}` : text)),
  ].join(' ');
}

export const exportRecords = (topic, query, columns) => ({
  title: 'Export records',
  submit: 'Export',
  about: `Saves the ${query.order} records that match the current search, in time order${
    query.topics ? ` for each topic: ${topic}, ${query.topics}` : ''}.`,
  fields: [
    field('format', 'Format', { choices: [['jsonl', 'JSON lines, decoded'], ['csv', 'CSV for a spreadsheet'],
      ['produce.jsonl', 'Exact bytes, for kraftsharp produce --format json']] }),
    field('limit', `Maximum number of records${query.topics ? ' of each topic' : ''}`,
      { type: 'integer', value: 10000, optional: true, placeholder: 'All' }),
  ],
  run: async ({ format, limit = 0 }, signal, show) => {
    const tooLarge = new AbortController(), raw = query.raw || format === 'produce.jsonl';
    const request = { ...query, limit, ...format === 'csv' && { field: columns.filter(isPath), where_fields: true } };
    const topics = await searchAll(topic, request, AbortSignal.any([signal, tooLarge.signal]), responses => {
      show(note('', `Read ${plural(sum(responses, one => one.records.length), 'record')}…`));
      if (sum(responses, one => one.length) <= MAX_LENGTH) return;
      tooLarge.abort();
      throw new Error(`An export is limited to ${bytes(MAX_LENGTH)}. Use kraftsharp search for more.`);
    });
    for (const { topic: name, errors: [error] } of topics) {
      if (error) throw new Error(`Partition ${error.partition} of ${name} could not be read: ${error.message}`);
    }
    const records = topics.flatMap(one => query.order === 'newest' ? one.records.reverse() : one.records);
    const undecoded = data => raw && (data?.schema || data?.encoding) ? { format: 'base64', text: data.base64 } : data;
    save(`${topic}${topics.length > 1 ? '-and-others' : ''}.${format}`, format === 'csv'
      ? csvLines(records, columns, query)
      : records.map(record => ({ ...record, key: undecoded(record.key), value: undecoded(record.value) }))
        .map(record => `${jsonLine(record, format === 'jsonl')}\n`));
    return topics;
  },
  done: summaryOf,
});
