// Saves the hits of a search as a file.
import { h } from '../lib/dom.js';
import { search } from '../lib/api.js';
import { bytes, plural, storedBytes, toBase64 } from '../lib/format.js';
import { RawJson, compact, isJson, stringify } from '../lib/json.js';
import { field } from '../ui/forms.js';
import { note } from '../ui/widgets.js';
import { VALUE, dataIn, isPath, withSearched } from './columns.js';

const MAX_LENGTH = 250e6;
const SCHEMA_FORMATS = { AVRO: 'avro', JSON: 'json-schema', PROTOBUF: 'protobuf' };
// A spreadsheet would read these as a formula, a number, a date or a boolean. An apostrophe keeps them text.
const NOT_TEXT = /^([^\p{L}{["_]|(true|false)\s*$|(jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)[a-z]*\W*\d)/iu;
// With another separator than the comma, the quotes do not hold, and a cell can start inside a value.
const FORMULA_AFTER_SEPARATOR = /[=+\-@＝＋－＠](?<=[;|\t\r\n][\s"]*.)/gu;
// After a space, a lone sign or a plain number is harmless, and too common to be changed.
const FORMULA_AFTER_SPACE = /[=+\-@＝＋－＠](?<= "*.)(?![\d.]*[,}\]]*(?: |$))/gu;
// An import can take any other sign as its separator. Negative numbers of JSON and doubled signs stay as they are.
const FORMULA_AFTER_SIGN =
  /([=+\-@＝＋－＠])(?<=[^\p{L}\p{M}\p{N}' ][\s"]*.)(?<!\1\1)(?!(?<=-)\d[-\d.,eE]{0,400}(?:[}\]]|,"|$))/gu;

const asText = text => (NOT_TEXT.test(text) ? "'" : '')
  + text.replace(FORMULA_AFTER_SEPARATOR, "'$&").replace(FORMULA_AFTER_SPACE, "'$&")
    .replace(FORMULA_AFTER_SIGN, "'$&");
const textCell = data => data ? `"${asText(data.text).replaceAll('"', '""')}"` : '';
const numberCell = number => number < 1e15 ? number : `'${number}`;

function member(name, data, embedsJson) {
  if (data?.format === 'base64') return { [`${name}Base64`]: data.text };
  const isEmbedded = embedsJson && data?.format === 'json' && isJson(data.text);
  return { [name]: isEmbedded ? new RawJson(compact(data.text)) : data && data.text };
}

const headersOf = record => record.headers.map(({ name, value }) => ({ key: name, ...member('value', value) }));

/** The stored bytes of a key or value that is shown in another form, from which `kraftsharp produce` restores it.
 *  A key in plain JSON needs them too if it loses its spaces, because Kafka compares keys by their bytes. */
function storedForm(data, isEmbeddedKey) {
  const { schema, encoding, base64 } = data ?? {};
  if (schema) return { format: SCHEMA_FORMATS[schema.type], schemaId: schema.id, schemaGuid: schema.guid, base64 };
  if (encoding) return { format: encoding, base64 };
  const isChanged = isEmbeddedKey && data?.format === 'json' && isJson(data.text) && compact(data.text) !== data.text;
  return isChanged ? { format: 'json', base64: toBase64(storedBytes(data)) } : undefined;
}

/** A record with the fields of `kraftsharp search --format json`. */
export const jsonLine = (topic, record, embedsJson) => stringify({
  topic, partition: record.partition, offset: record.offset, timestamp: record.timestamp_ms,
  ...member('key', record.key, embedsJson), ...member('value', record.value, embedsJson), headers: headersOf(record),
  keyStored: storedForm(record.key, embedsJson), valueStored: storedForm(record.value, false),
});

const csvLine = record => [
  record.partition, numberCell(record.offset), new Date(Number(record.timestamp_ms)).toJSON()
    ?? `'${record.timestamp_ms}`,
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
    ['\ufeffpartition,offset,timestamp,key,value,headers,key_format,value_format',
      ...columns.map(column => textCell({ text: isPath(column) ? `value${column.slice(1)}` : column }))],
    ...records.map(record => [csvLine(record), ...cells(record)]),
  ].map(line => `${line.join()}\r\n`);
}

function save(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export const exportRecords = (topic, query, columns) => ({
  title: 'Export records',
  submit: 'Export',
  about: `Saves the ${query.order} records that match the current search, in time order.`,
  fields: [
    field('format', 'Format', { choices: [['jsonl', 'JSON lines, decoded'], ['csv', 'CSV for a spreadsheet'],
      ['produce.jsonl', 'Exact bytes, for kraftsharp produce --format json']] }),
    field('limit', 'Maximum number of records', { type: 'integer', value: 10000, optional: true, placeholder: 'All' }),
  ],
  run: async ({ format, limit = 0 }, signal, show) => {
    const tooLarge = new AbortController(), raw = query.raw || format === 'produce.jsonl';
    const request = { ...query, limit, ...format === 'csv' && { field: columns.filter(isPath), where_fields: true } };
    const { records, progress } = await search(topic, request, AbortSignal.any([signal, tooLarge.signal]),
      result => {
        show(note('', `Read ${plural(result.records.length, 'record')}…`));
        if (result.length <= MAX_LENGTH) return;
        tooLarge.abort();
        throw new Error(`An export is limited to ${bytes(MAX_LENGTH)}. Use kraftsharp search for more.`);
      });
    const [error] = progress.errors;
    if (error) throw new Error(`Partition ${error.partition} could not be read: ${error.message}`);
    if (query.order === 'newest') records.reverse();
    const undecoded = data => raw && (data?.schema || data?.encoding) ? { format: 'base64', text: data.base64 } : data;
    save(`${topic}.${format}`, format === 'csv'
      ? csvLines(records, columns, query)
      : records.map(record => ({ ...record, key: undecoded(record.key), value: undecoded(record.value) }))
        .map(record => `${jsonLine(topic, record, format === 'jsonl')}\n`));
    return progress;
  },
  done: ({ hits, has_more, warnings = [] }) =>
    [`Exported ${plural(hits, 'record')}.`, ...has_more ? ['The limit was reached.'] : [], ...warnings].join(' '),
});
