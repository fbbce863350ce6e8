// A field is { name, label, value, type, choices, optional, placeholder, when, half }.
// `unit` is the config key whose units it takes. `custom` is { element, read } in place of an input.
import { h } from '../lib/dom.js';
import { dateTime, timestamp } from '../lib/format.js';
import { resolveUnit, showWords } from './units.js';
import { options } from './widgets.js';

export const field = (name, label, more) => ({ name, label, ...more });

export function integer(label, text) {
  if (!/^[-+]?\d+$/.test(text.trim())) throw new Error(`${label} must be a whole number, not "${text}".`);
  return BigInt(text);
}

export const list = text => (text ?? '').split(/[\s,]+/).filter(Boolean);
export const lines = text => (text ?? '').split(/\r?\n/).filter(line => line.trim());

/** Splits at the first "=", because a value can contain more. */
export function pair(line) {
  const at = line.indexOf('=');
  if (at < 1) throw new Error(`"${line}" must have the form name=value.`);
  return [line.slice(0, at).trim(), line.slice(at + 1)];
}

// The browser's field has no zone, so the time that it means is shown below it.
const showTime = ({ target }) => {
  target.nextSibling.textContent = target.value && `= ${dateTime(new Date(target.value).getTime())}`;
};

function control({ name, label, value, type, choices, optional, placeholder, rows, unit, autocomplete = 'off' }) {
  const common = { name, value, placeholder, autocomplete, 'aria-label': label, spellcheck: 'false' };
  if (unit) common.oninput = ({ target }) => showWords(target.nextSibling, unit, target.value);
  if (choices) return h('select', common, options(choices));
  if (type === 'checkbox') return h('input', { name, type, checked: !!value });
  common.required = !optional;
  if (rows) return h('textarea', { ...common, rows });
  return h('input', type === 'time'
    ? { ...common, type: 'datetime-local', step: 'any', oninput: showTime,
      value: value && timestamp(Number(value)).slice(0, 23).replace('.000', '') }
    : { ...common, type: type === 'password' && type });
}

function valueOf({ label, type, rows, custom }, input) {
  if (custom) return custom.read();
  if (input.disabled) return undefined;
  if (type === 'checkbox') return input.checked;
  if (rows || type === 'password' || type === 'verbatim') return input.value;
  const text = input.value.trim();
  return text === '' ? undefined : type === 'integer' ? integer(label, text)
    : type === 'time' ? new Date(text).getTime() : text;
}

/** Returns the element, and `read`, which returns the values by name or throws for an invalid one.
 *  `resolve` also replaces values with units by plain numbers. */
export function fieldSet(fields) {
  fields = fields.filter(Boolean);
  const inputs = fields.map(item => item.custom?.element ?? control(item));
  const collect = convert => Object.fromEntries(fields.map((item, i) => [item.name, convert(item, inputs[i])]));
  const oninput = () => fields.forEach(({ when }, i) => {
    inputs[i].disabled = inputs[i].parentNode.hidden = when?.(collect((_, input) => input.value)) === false;
  });
  const wrap = ({ label, type, half, unit, custom }, i) => {
    if (custom) return h('div.field', label, inputs[i]);
    return type === 'checkbox' ? h(`label.check.${half ? 'half' : ''}`, inputs[i], label)
      : h(half ? 'label.half' : 'label', label, inputs[i], (unit || type === 'time') && h('output.words'));
  };
  const element = h('div.fields', { oninput }, fields.map(wrap));
  oninput();
  inputs.forEach(input => input.nextElementSibling?.matches('.words') && input.value
    && input.dispatchEvent(new Event('input')));
  async function resolve() {
    const values = collect(valueOf);
    for (const { name, unit } of fields) {
      if (unit && values[name]) values[name] = (await resolveUnit(unit, values[name])).value;
    }
    return values;
  }
  return { element, read: () => collect(valueOf), resolve };
}
