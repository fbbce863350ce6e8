// Produces a new record, or an edited copy. Parts that were not edited keep their exact bytes.
import { emit, failureOfWrite, get, refusalOf, search, url } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { exampleOf, protobufMessages } from '../lib/example.js';
import { fromBase64, hex, storedBytes, toBase64, utf8 } from '../lib/format.js';
import { RawJson, isJson } from '../lib/json.js';
import { recall } from '../lib/remembered.js';
import { openAction } from '../ui/dialogs.js';
import { field, lines, pair } from '../ui/forms.js';
import { REGISTRY } from './schemas.js';

const MAX_REFERENCES = 20, LOOKUP_MS = 3000;
/** The forms of a key without a schema, and their labels. */
export const KEY_LABELS = {
  int: 'int', long: 'long', short: 'short', float: 'float', double: 'double', uuid: 'UUID',
  'uuid-bytes': 'UUID bytes', 'guid-bytes': '.NET Guid bytes', hex: 'hex',
};
const PLAIN_KEYS = Object.keys(KEY_LABELS), WITHOUT_TEXT = ['NULL', 'EMPTY'];

function isBase64(text) {
  try {
    return !!fromBase64(text);
  } catch {
    return false;
  }
}

const stored = data => data && toBase64(storedBytes(data));
const headerLine = ({ name, value }) => `${name}=${
  !value ? '(null)' : value.format === 'base64' ? `(base64) ${value.text}` : value.text}`.replace(/\r\n?|\n/g, '↵');

/** Returns the fields of the key or the value, and their conversion for the request. `form` is the one that the node
 *  advises for a new record, and `subject` the one that the topic's settings give. `latest` has the latest version of
 *  each of the topic's subjects, once for each of its Protobuf messages. */
function part(name, label, record, { form, subject, latest }, topic) {
  const data = record?.[name], idHeader = record?.headers.find(header => header.name === `__${name}_schema_id`);
  // The form names no message of a Protobuf file, so it fits only the first, whose path is a zero byte after the id.
  const frame = data?.schema?.type === 'PROTOBUF' && storedBytes(idHeader?.value ?? data);
  const isDecoded = data?.schema && !(frame && frame[frame[0] ? 17 : 5]);
  const own = isDecoded ? [data.schema] : [], formatName = `${name}Format`;
  const schemas = new Map([...own, ...latest.filter(one => one.subject !== own[0]?.subject)]
    .map((one, i) => [`SCHEMA${i || ''}`, one]));
  const schema = schemas.get('SCHEMA');
  // The user must say which of several types is meant, and whether a binary 42 is an int, a long or hex.
  const advised = { schema: schema && (subject || schemas.size === 1 ? 'SCHEMA' : 'OPEN'),
    binary: name === 'key' ? 'OPEN' : 'BINARY' }[form] ?? 'STRING';
  // A key is typed in the form in which the list shows the topic's keys.
  const chosen = name === 'key' && (record ? data?.shown?.format : recall('keys', topic)[0]);
  const format = PLAIN_KEYS.includes(chosen) ? chosen.toUpperCase()
    : !record ? advised : isDecoded ? 'SCHEMA'
      : data?.schema || data?.encoding || data?.format === 'base64' ? 'BINARY'
        : data === null && name === 'value' ? 'NULL' : 'STRING';
  // A text area normalizes line ends.
  const example = !record && (format === 'SCHEMA' || (format === 'STRING' && name === 'value')) && schema?.example;
  const text = PLAIN_KEYS.includes(chosen) ? data?.shown.text ?? '' : format === 'BINARY' ? stored(data) ?? ''
    : data?.text.replace(/\r\n?/g, '\n') ?? (example || '');
  const isUnchanged = values => record && values[formatName] === format && values[name] === text;
  const bySchema = one => `JSON, encoded by ${one.subject} v${one.version}${one.message ? ` as ${one.message}` : ''}`;
  return {
    hasExample: !!example,
    text: field(name, label, { value: text, rows: name === 'key' ? Math.min(4, text.split('\n').length) : 8,
      optional: true, placeholder: name === 'key' && 'No key',
      when: values => !WITHOUT_TEXT.includes(values[formatName]) }),
    format: field(formatName, `${label} format`, { value: format, half: true, choices: [
      ...format === 'OPEN' ? [['OPEN', 'Choose…']] : [],
      ['STRING', 'Text or JSON, as typed'], ['BINARY', 'Base64'],
      ...name === 'key' ? [['NULL', 'Null']] : [['NULL', 'Null (tombstone)'], ['EMPTY', 'Empty (0 bytes)']],
      ...[...schemas].map(([choice, one]) => [choice, bySchema(one)]),
      ...name === 'key' ? PLAIN_KEYS.map(plain => [plain.toUpperCase(), plain]) : []] }),
    /** Shows the example of the chosen schema, unless the user has typed something. */
    showExample({ target }) {
      const input = target.form.elements[name], next = target.name === formatName && schemas.get(target.value)?.example;
      if (next && (input.value === '' || latest.some(one => one.example === input.value))) input.value = next;
    },
    /** Replaces the broker's advice, which is for programs, by the choice in this form. */
    advise: message => schema && message.includes(`the ${name} has no schema id`)
      ? `The ${name} needs a schema. As its format, choose "${bySchema(schema)}".` : message,
    /** True if the part no longer has the header's schema. An edit keeps the header, so that a key keeps its form. */
    isOutdated: (header, values) => header.name === idHeader?.name && format === 'SCHEMA'
      && (values[formatName] !== 'SCHEMA' || (name === 'key' && values[name] === '')),
    /** True if the request has the original's bytes, also where the user has only chosen another format. */
    isSame(values) {
      const sent = this.encode(values);
      if (!sent || !data) return !sent && !data;
      return (sent.type === 'STRING' ? toBase64(utf8(sent.data)) : sent.data) === stored(data);
    },
    /** Returns the search for this key, or nothing without a key. */
    searchOf(values) {
      const { type, data: sent } = this.encode(values) ?? {};
      if (!sent) return undefined;
      if (type === 'STRING' || type === 'BINARY') {
        return { key_format: 'hex', key: hex(type === 'STRING' ? utf8(sent) : fromBase64(sent)).replaceAll(' ', '') };
      }
      return { key_format: type?.toLowerCase(), key: values[name] };
    },
    encode(values) {
      const { [formatName]: type, [name]: input } = values;
      if (isUnchanged(values)) return data && { type: 'BINARY', data: stored(data) };
      if (type === 'NULL' || (name === 'key' && input === '')) return null;
      if (type === 'OPEN') throw new Error(`Choose the ${name} format: the topic does not tell which one is meant.`);
      if (type === 'EMPTY') return { type: 'STRING', data: '' };
      // An empty value is no tombstone, and most consumers cannot parse it.
      if (input === '') throw new Error('The value is empty. Type one, or choose "Null (tombstone)" as its format.');
      if (type === 'BINARY' && !isBase64(input)) throw new Error(`The ${name} is not valid Base64.`);
      const by = schemas.get(type);
      if (by && !isJson(input)) {
        throw new Error(`The ${name} is not valid JSON, which ${by.subject} needs. A string must be in double quotes.`);
      }
      return by ? { schema_id: by.id, protobuf_message: by.message, data: new RawJson(input) } : { type, data: input };
    },
  };
}

async function sourcesOf(schema, signal) {
  const sources = [schema];
  for (const { references = [] } of sources) {
    for (const { name, subject, version } of references) {
      if (sources.length > MAX_REFERENCES || sources.some(source => source.name === name)) continue;
      sources.push({ ...await get(REGISTRY + url`/subjects/${subject}/versions/${version}`, signal), name });
    }
  }
  return sources;
}

/** Returns the messages to offer for a Protobuf file with several: the one that its subject names, or else all. */
function messagesOf({ schemaType, schema, subject }) {
  const names = schemaType === 'PROTOBUF' ? protobufMessages(schema) : [];
  const named = names.filter(one => one === subject.split(/[-.:]/).at(-1));
  return names.length < 2 ? [undefined] : named.length ? named : names;
}

async function latestOf(subject, signal) {
  const schema = await get(REGISTRY + url`/subjects/${subject}/versions/latest`, signal);
  const sources = sourcesOf(schema, signal);
  return Promise.all(messagesOf(schema).map(async message => ({ ...schema, message,
    example: await sources.then(all => exampleOf(schema.schemaType, all, message)).catch(() => undefined) })));
}

/** Returns the node's advice for the keys and for the values. Without it, the form still takes text and bytes. */
async function adviceOf(topic) {
  const signal = AbortSignal.timeout(5000);
  const forms = await get(url`/v1/topics/${topic}/forms`, signal).catch(() => ({}));
  return Promise.all([forms.key, forms.value].map(async ({ subjects = [], ...advice } = {}) => {
    const latest = await Promise.all(subjects.map(subject => latestOf(subject, signal).catch(() => [])));
    return { ...advice, latest: latest.flat() };
  }));
}

/** Returns the partition with the newest record of a key. Returns nothing for a new key, and if the search is denied or
 *  takes too long. The node then hashes the key as the topic's other producers do. */
async function partitionOfKey(topic, query, signal) {
  const limit = AbortSignal.any([signal, AbortSignal.timeout(LOOKUP_MS)]);
  const found = await search(topic, { ...query, limit: 1, preview: 1, committed: 'false' }, limit).catch(() => null);
  signal.throwIfAborted();
  return found?.records[0]?.partition;
}

export async function produce(topic, record) {
  const advice = await adviceOf(topic);
  if (document.querySelector('dialog:modal')) return; // after a double click
  const [key, value] = [['key', 'Key'], ['value', 'Value']].map(([name, label], i) =>
    part(name, label, record, advice[i], topic));
  // Text is what people expect, so it needs a reason only if there is a schema too.
  const reasons = new Set(advice.filter(({ form, reason, latest }) => reason && (form !== 'text' || latest.length))
    .map(({ reason }) => `${reason[0].toUpperCase()}${reason.slice(1)}.`));
  const headerOf = line => {
    const original = record?.headers.find(header => headerLine(header) === line);
    return original ? { name: original.name, value: stored(original.value) }
      : { name: pair(line)[0], value: toBase64(utf8(pair(line)[1])) };
  };
  // Clients hash keys differently, so only the original's partition is sure to hold the other records of its key.
  const keptPartition = values => record && values.topic === topic && key.isSame(values) ? record.partition : undefined;
  openAction({
    title: record ? 'Produce again' : 'Produce a record',
    submit: 'Produce',
    about: !record && [...reasons, (key.hasExample || value.hasExample) && 'The form has an example from the schema.']
      .filter(Boolean).join(' '),
    oninput: event => [key, value].forEach(one => one.showExample(event)),
    fields: [
      key.text, value.text, key.format, value.format,
      field('headers', 'Headers, one per line',
        { rows: 2, optional: true, placeholder: 'name=value', value: record?.headers.map(headerLine).join('\n') }),
      field('topic', 'Topic', { value: topic, half: true }),
      field('partition', 'Partition', { type: 'integer', optional: true, half: true,
        placeholder: record ? `${record.partition}; by key if key or topic changes` : 'By key' }),
    ],
    async complete(values, signal) {
      const query = (values.partition ?? keptPartition(values)) === undefined && key.searchOf(values);
      return query && { partition: await partitionOfKey(values.topic, query, signal) };
    },
    request: values => ['POST', url`~/topics/${values.topic}/records?conform=true`, {
      partition_id: values.partition ?? keptPartition(values),
      key: key.encode(values),
      value: value.encode(values),
      headers: lines(values.headers).map(headerOf)
        .filter(header => !key.isOutdated(header, values) && !value.isOutdated(header, values)),
    }],
    inDoubt: ({ reason }, values) => [`${reason} The record may have been stored. `,
      h('a', { href: url`#/topics/${values.topic}`, target: '_blank' }, 'Look at the newest records'),
      ' before you send it again.'],
    done: result => {
      // This route reports the failure of a record in the body of a 200. A code begins with its status.
      if (result.error_code !== 200) {
        const message = key.advise(value.advise(result.message.replace(/^Record 0 of the batch: /, '')));
        throw failureOfWrite(refusalOf({ ...result, message }, Number(String(result.error_code).slice(0, 3))));
      }
      emit('records');
      return `Produced to ${result.topic_name}-${result.partition_id} at offset ${result.offset}.`;
    },
  });
}
