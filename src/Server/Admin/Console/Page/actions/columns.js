// The columns of the record list. A column is "value", "header:NAME", or a path in the JSON value.
import { search } from '../lib/api.js';
import { fill, h } from '../lib/dom.js';
import { isJson } from '../lib/json.js';
import { openDialog } from '../ui/dialogs.js';
import { lines } from '../ui/forms.js';
import { button, empty, note } from '../ui/widgets.js';

/** @typedef {{ format: string, text: string }} Data */
/** @typedef {{ partition: number, offset: number, value: ?Data, headers: { name: string, value: ?Data }[],
 *   fields?: Record<string, ?string> }} Hit */

export const VALUE = 'value', HEADER = 'header:';
const MAX_OFFERED = 200, MAX_DEPTH = 6, MAX_ITEMS = 20, SAMPLE_BYTES = 1_000_000;

/** @param {string} column */
export const isPath = column => column !== VALUE && !column.startsWith(HEADER);

/** Returns a column with its path as the broker spells it in the `fields` of a hit. @param {string} column */
const withRoot = column => isPath(column) ? column.replace(/^(?![$.[])/, '.').replace(/^\$?/, '$') : column;

/** Adds the searched headers and fields to the chosen columns, which keep their order. A last value stays last.
 * @param {string[]} chosen @param {{ header: string[] }} query @param {Hit[]} records */
export function withSearched(chosen, query, records) {
  const last = chosen.at(-1) === VALUE ? [VALUE] : [];
  return [...new Set([...chosen.slice(0, chosen.length - last.length).map(withRoot),
    ...query.header.filter(Boolean).map(text => HEADER + text.split('=')[0]),
    ...Object.keys(records[0]?.fields ?? {}), ...last])];
}

/** @param {string} column */
export const titleOf = column => column === VALUE ? 'Value' : column.replace(/^(\$\.|header:)/, '');

/** Returns the data of a record in a column, or undefined if it lacks the field or header.
 * @param {Hit} record @param {string} column @param {boolean} ignoresCase */
export function dataIn({ value, headers, fields }, column, ignoresCase) {
  if (column === VALUE) return value;
  const text = fields?.[column], wanted = titleOf(column);
  if (isPath(column)) return value && (typeof text === 'string' ? { text, size: text.length } : undefined);
  return headers.findLast(({ name }) => ignoresCase ? name.toUpperCase() === wanted.toUpperCase() : name === wanted)
    ?.value;
}

/** Returns the columns that tell CloudEvents apart, or null for other records. @param {Hit[]} records */
export function envelopeColumns(records) {
  const all = records.filter(record => record.value);
  /** @param {RegExp} pattern */
  const allHave = pattern => all.every(({ value }) => value?.format === 'json' && pattern.test(value.text));
  if (!all.length) return null;
  if (all.every(({ headers }) => headers.some(({ name }) => name === 'ce_type'))) return [`${HEADER}ce_type`, VALUE];
  return allHave(/"specversion"\s*:/) ? ['$.type', allHave(/"data"\s*:/) ? '$.data' : VALUE] : null;
}

/** @param {unknown} value @param {string} path @param {number} depth @returns {string[]} */
function pathsIn(value, path, depth) {
  if (value === null || typeof value !== 'object' || depth === MAX_DEPTH) return [];
  // A list of objects gets a wildcard. In other arrays, as MessagePack has for a class, the position has a meaning.
  const isList = Array.isArray(value) && value.every(item => item instanceof Object && !Array.isArray(item));
  /** @param {string} name */
  const step = name => {
    if (Array.isArray(value)) return `[${isList ? '*' : name}]`;
    return /^[\p{L}\d_-]+$/u.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
  };
  return Object.entries(value).slice(0, Array.isArray(value) ? MAX_ITEMS : MAX_OFFERED)
    .flatMap(([name, item]) => [path + step(name), ...pathsIn(item, path + step(name), depth + 1)]);
}

/** @param {Hit} record */
const columnsIn = ({ value, headers }) => [
  ...value?.format === 'json' && isJson(value.text) ? pathsIn(JSON.parse(value.text), '$', 0) : [],
  ...headers.filter(({ name }) => !/[\r\n]/.test(name)).map(({ name }) => HEADER + name),
];

/** Offers the fields and headers of the listed records.
 * @param {string} topic @param {Hit[]} records @param {string[]} chosen
 * @param {(columns: string[]) => void} apply Gets no column for the default. */
export async function chooseColumns(topic, records, chosen, apply) {
  const choices = h('div.choices', empty('Loading…')), status = h('div');
  const order = h('div.row.lead', { role: 'group', 'aria-label': 'Order of the columns' });
  let checked = [...chosen];
  /** @param {string[]} columns */
  const setChecked = columns => {
    checked = columns;
    fill(order, columns.length > 1 && [h('span.soft', 'Order:'), columns.map((name, i) => button(
      `${i ? '← ' : ''}${titleOf(name)}`, () => i && setChecked(columns.with(i, columns[i - 1]).with(i - 1, name)),
      'small', { 'data-key': name, 'aria-label': `Move ${titleOf(name)} left`, 'aria-disabled': String(!i) }))]);
  };
  /** A new column goes before a last value, which needs the remaining width. @param {string} name */
  const toggle = name => setChecked(checked.includes(name) ? checked.filter(one => one !== name)
    : checked.toSpliced(checked.at(-1) === VALUE ? -1 : checked.length, 0, name));
  const typed = h('textarea', { rows: 2, spellcheck: 'false', placeholder: '$.items[0].sku\nheader:trace' });
  const { partition = 0, offset = 0 } = records.find(record => record.value) ?? {};
  /** @param {object} query @returns {Promise<{ records: Hit[] }>} */
  const read = query => search(topic,
    { partitions: partition, from_offset: offset, to_offset: offset, msgpack: true, ...query }, dialog.signal, null);
  /** @param {Error} error */
  const fail = error => fill(status, note('bad', error.message));
  /** @param {string[]} columns */
  const finish = columns => {
    dialog.close();
    apply(columns);
  };
  /** @param {Event} event */
  const onsubmit = event => {
    event.preventDefault();
    const columns = [...new Set([...checked, ...lines(typed.value).map((/** @type {string} */ line) => line.trim())])];
    // The broker judges the paths, so that a wrong one is not remembered.
    read({ field: columns.filter(isPath), preview: 1 }).then(() => finish(columns), fail);
  };
  const dialog = openDialog('Columns', '', h('form', { onsubmit },
    h('p.soft', 'This browser remembers the choice for the topic. A field that you search is always shown.'),
    choices, order, h('label', 'Other paths or headers, one per line', typed), status,
    h('div.footer', button('Reset', () => finish([])), h('button.primary', 'Show'))));
  setChecked(checked);

  // The list has only the start of a large value.
  const whole = await read({ preview: SAMPLE_BYTES }).catch(fail);
  const found = [...new Set([...chosen, VALUE, ...[...whole?.records ?? [], ...records].flatMap(columnsIn)])];
  fill(choices, found.slice(0, MAX_OFFERED).map(name => h('label.check',
    h('input', { type: 'checkbox', name, checked: chosen.includes(name), onchange: () => toggle(name) }),
    name === VALUE ? 'The whole value' : name)),
  found.length > MAX_OFFERED && h('p.soft', `These are the first ${MAX_OFFERED}. Type others below.`));
}
