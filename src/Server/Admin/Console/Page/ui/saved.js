// The searches of a topic that the user has saved in this browser.
import { withQuery } from '../lib/api.js';
import { fill, h } from '../lib/dom.js';
import { shorten } from '../lib/format.js';
import { recall, remember } from '../lib/remembered.js';
import { button, link, soft } from './widgets.js';

/** @param {string} search */
const titleOf = search => [...new URLSearchParams(search)].filter(([name]) => name !== 'by')
  .map(([name, value]) => name === 'q' ? value : `${name}: ${value}`).join(', ');

/** Shows a link for each saved search, and offers to save the current one.
 * @param {Element} holder @param {string} path The address of the page.
 * @param {string} topic @param {Record<string, string>} conditions */
export function showSaved(holder, path, topic, conditions) {
  const saved = recall('searches', topic), current = withQuery('', conditions);
  /** @param {string} search @param {boolean} isKept */
  const change = (search, isKept) => () => {
    const others = recall('searches', topic).filter(one => one !== search);
    remember('searches', topic, isKept ? [...others, search] : others);
    showSaved(holder, path, topic, conditions);
  };
  fill(holder, saved.length > 0 && soft('Saved:'),
    saved.map(search => h('span.pill', { title: titleOf(search) }, link(path + search, shorten(titleOf(search), 40)),
      button('×', change(search, false), 'plain', { 'aria-label': `Forget ${titleOf(search)}` }))),
    titleOf(current) !== '' && !saved.includes(current) && button('Save search', change(current, true), 'plain'));
}
