// Stateless building blocks of the pages.
import { $, h } from '../lib/dom.js';
import { url } from '../lib/api.js';
import { TOKENS, isJson, pretty } from '../lib/json.js';

const MAX_HIGHLIGHTED = 100_000;
const TERMS = new Map(Object.entries({
  Lag: 'The number of offsets between the committed offset of a group and the end of the log. '
    + 'Without a commit, all records of the partition count.',
  Offset: 'The position of a record in its partition.',
  Replicas: 'The copies of a partition, each on another broker.',
  Records: 'End offsets minus start offsets. Compaction and transactions make the real number lower.',
  Size: 'The local size of one replica, after compression. The total includes all replicas.',
  'High watermark': 'All in-sync replicas have the records below this offset. Consumers read up to it.',
  Progress: 'From the current rates. Stuck: records wait, and their member has stopped or has moved past them.',
  'Oldest unread': 'The age of the first record that the group has not read, by its timestamp.',
}));

export const term = name => TERMS.has(name) ? h('span.term', { title: TERMS.get(name) }, name) : name;
/** A sentence for newcomers, shown while "Explain" is on. */
export const hint = text => h('p.hint', text);
export const soft = (...text) => h('span.soft', text);
export const pill = (text, tone = '') => h(`span.pill.${tone}`, text);
export const note = (tone, ...content) => h(`div.note.${tone}`, { role: tone === 'bad' && 'alert' }, content);
export const empty = (...text) => h('p.empty', text);
export const link = (href, ...text) => h('a', { href }, text);
export const topicLink = name => link(url`#/topics/${name}`, name);
/** A topic's link for one line. A name without room loses only the start that it shares with most of the `rows`. */
export function topicLine(name, rows) {
  const start = [...name.matchAll(/[._-](?=.)/g)].map(({ index }) => name.slice(0, index + 1))
    .findLast(text => rows.filter(row => row.name.startsWith(text)).length > Math.max(1, rows.length / 2)) ?? '';
  return h('a.ends', { href: url`#/topics/${name}`, title: name, 'aria-label': name },
    h('span', start), h('span', name.slice(start.length)));
}
export const colour = id => `c${Math.abs(id - 1) % 6}`;
export const dot = tone => h(`i.dot.${tone}`);
export const nodeTag = id => h('span.nowrap', dot(colour(id)), id);
export const button = (text, onclick, style = '', attributes = {}) =>
  h(`button.${style}`, { type: 'button', onclick, ...attributes }, text);
export const toolbar = (...controls) => h('div.toolbar', controls);
export const section = (title, ...content) => {
  const [name, ...controls] = [title].flat();
  return h('section', h('div.heading', h('h2', name), controls), content);
};
export const heading = (title, parent, ...controls) =>
  h('div.heading.top', parent && h('span.crumb', parent), h('h1', title), controls);
export const meter = (share, tone = '') =>
  h(`span.meter.${tone}`, h('i', { style: { width: `${Math.min(100, share * 100 || 0)}%` } }));

/** Options are texts, or pairs of value and text. */
export const options = list => list.map(item => [item].flat()).map(([value, text]) =>
  h('option', { value }, text ?? value));
export const figures = (...items) => h('dl.figures', items.map(([name, value, detail]) =>
  h('div', h('dt', term(name)), h('dd', value, detail && h('small', ' ', detail)))));
export const facts = (...items) =>
  h('dl.facts', items.filter(Boolean).map(([name, value]) => [h('dt', name), h('dd', value)]));
export const scroller = (label, content) =>
  h('div.scroll', { tabindex: 0, role: 'group', 'aria-label': label }, content);

/**
 * A column is [title, cell of a row, classes, sort key]. Classes: "num", "grow", "wrap", "clip", "wide" to hide it on
 * phones, and "extra" to hide it on tablets too.
 */
export function table(label, columns, rows, { key, header, onclick } = {}) {
  columns = columns.filter(Boolean);
  const head = ([title, , classes = '', sort]) => sort && header ? header(title, classes, sort)
    : h(`th.${classes}`, { scope: 'col' }, title ? term(title) : h('span.unseen', 'Actions'));
  return scroller(label, h('table', h('thead', h('tr', columns.map(head))),
    h('tbody', rows.map(row => h('tr', { 'data-key': key?.(row), onclick: onclick && (() => onclick(row)) },
      columns.map(([title, cell, classes = '']) => h(`td.${classes}.${title ? '' : 'buttons'}`, cell(row))))))));
}

export const code = (...content) => h('pre', { tabindex: 0 }, content);

/** Indented and highlighted JSON. Other text stays as it is. */
export function jsonCode(source) {
  const text = pretty(source), parts = [];
  if (text.length > MAX_HIGHLIGHTED || !isJson(text)) return code(text);
  let end = 0;
  for (const { 0: token, index } of text.matchAll(TOKENS)) {
    if (!/^["\w-]/.test(token)) continue;
    const kind = token[0] !== '"' ? 'literal' : text[index + token.length] === ':' ? 'property' : 'string';
    parts.push(text.slice(end, index), h(`span.${kind}`, token));
    end = index + token.length;
  }
  return code(parts, text.slice(end));
}

export function toast(text) {
  const message = h('p', text);
  $('toast').replaceChildren(message);
  setTimeout(() => message.remove(), 8000);
}

export const copyButton = (label, textOf) => button(label, async ({ currentTarget: target }) => {
  try {
    await navigator.clipboard.writeText(textOf());
  } catch {
    // The clipboard API needs HTTPS or loopback.
    const area = h('textarea.unseen', { value: textOf() });
    target.after(area);
    area.select();
    document.execCommand('copy');
    area.remove();
    target.focus();
  }
  target.textContent = 'Copied';
  setTimeout(() => { target.textContent = label; }, 1500);
}, 'small');
