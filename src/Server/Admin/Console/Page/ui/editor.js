// Fields for the text of a schema and for its references. Each is { element, read }.
import { h } from '../lib/dom.js';
import { pretty } from '../lib/json.js';
import { integer } from './forms.js';
import { button } from './widgets.js';

const MAX_HIGHLIGHTED = 30_000, MAX_FILE_BYTES = 8e6;
const WORDS = /("(?:[^"\\]|\\.)*"?:?|\b(?:\d+|true|false|null|syntax|package|import|message|enum|oneof|repeated)\b)/;

/** @param {string} line */
const highlight = line => line.split(WORDS).map((word, i) => i % 2 === 0 ? word
  : h(`span.${word[0] !== '"' ? 'literal' : word.endsWith('":') ? 'property' : 'string'}`, word));
/** @param {Element} element */
const notify = element => element.dispatchEvent(new Event('input', { bubbles: true }));

/** A text area in front of a copy with colours and line numbers.
 * @param {string} label @param {string} value @param {(file: File, form: HTMLFormElement) => void} onOpen */
export function codeEditor(label, value, onOpen) {
  const copy = h('pre', { 'aria-hidden': 'true' });
  const draw = () => copy.replaceChildren(...input.value.length > MAX_HIGHLIGHTED ? [`${input.value}\n`]
    : input.value.split('\n').map((/** @type {string} */ line) => h('div', highlight(line))));
  /** @param {string} text */
  const replace = text => {
    input.value = text;
    notify(input);
  };
  /** @param {KeyboardEvent} event */
  const onkeydown = event => {
    if (event.key !== 'Enter' || event.isComposing) return;
    const line = input.value.slice(0, input.selectionStart).split('\n').pop();
    // Unlike a change of the value, this command can be undone.
    const indent = line.match(/^\s*/)[0] + (/[{[]$/.test(line) ? '  ' : '');
    if (document.execCommand('insertText', false, `\n${indent}`)) event.preventDefault();
  };
  const input = h('textarea',
    { value, required: true, spellcheck: 'false', 'aria-label': label, oninput: draw, onkeydown });
  const picker = h('input', { type: 'file', hidden: true, accept: '.avsc,.json,.proto', onchange: async () => {
    const [file] = picker.files;
    picker.value = '';
    if (file.size > MAX_FILE_BYTES) return alert(`${file.name} is too large for a schema.`);
    onOpen(file, input.form);
    replace(await file.text());
  } });
  draw();
  return {
    element: h('div', h('div.editor', h('div', copy, input)), h('div.row', picker,
      button('Format JSON', () => replace(pretty(input.value)), 'small'),
      button('Open a file', () => picker.click(), 'small'))),
    read: () => input.value,
  };
}

/** @param {{ name: string, subject: string, version: number }[]} references */
export function referenceEditor(references) {
  /** @param {Record<string, string | number>} reference */
  const row = reference => {
    const line = h('div.reference', ['Name', 'Subject', 'Version'].map(part => h('input', { required: true,
      value: reference[part.toLowerCase()], placeholder: part, 'aria-label': `${part} of the reference` })),
    button('×', () => {
      line.remove();
      notify(rows);
    }, 'close', { 'aria-label': 'Remove the reference' }));
    return line;
  };
  const rows = h('div', references.map(row));
  const add = () => {
    rows.appendChild(row({})).firstChild.focus();
    notify(rows);
  };
  return {
    element: h('div', rows, h('div.row', button('Add a reference', add, 'small'),
      h('small', 'Its name is the Avro type, the import path or the $ref.'))),
    read: () => [...rows.children].map(({ children: [name, subject, version] }) =>
      ({ name: name.value.trim(), subject: subject.value.trim(), version: integer('A version', version.value) })),
  };
}
