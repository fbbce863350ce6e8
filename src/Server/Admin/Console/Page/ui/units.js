// Durations and sizes with units. The node reads them, by the rules of the tool.
import { get, withQuery } from '../lib/api.js';

/** @type {(name: string, value: string) => Promise<{ value: string, in_words: string | null }>} */
export const resolveUnit = (name, value) => get(withQuery('/v1/config-value', { name, value }), undefined);

/** Writes the meaning of a typed value into an element.
 * @param {HTMLElement} element @param {string} key @param {string} text */
export async function showWords(element, key, text) {
  element.dataset.text = text;
  const [tone, words] = await resolveUnit(key, text)
    .then(({ in_words }) => ['', in_words && `= ${in_words}`], error => ['bad', error.message]);
  if (element.dataset.text === text) Object.assign(element, { className: `words ${tone}`, textContent: words });
}
