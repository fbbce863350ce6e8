// A key, a value or a field in one line of a table.
import { h } from '../lib/dom.js';
import { fromBase64, hex } from '../lib/format.js';
import { readable } from '../lib/json.js';
import { pill, soft } from './widgets.js';

/** @typedef {{ format: string, text: string, size?: number, is_cut?: boolean, encoding?: string,
 *   schema?: { type: string }, shown?: { format: string, text: string } }} Data */

/** @param {Data | null | undefined} stored @param {string | false | undefined} needle The text to mark.
 * @param {number} share The part of the table's free width that the column has. */
export function preview(stored, needle, share = 1) {
  // A search for a date as a number must show its match.
  const isStored = needle && stored?.schema && stored.text.includes(needle) && !stored.shown?.text.includes(needle);
  const data = stored?.shown && !isStored ? { ...stored, is_cut: false, ...stored.shown } : stored;
  if (!data?.size) return soft(data ? 'empty' : 'null');
  if (data.format === 'base64') return [pill('hex'), ' ', hex(fromBase64(data.text))];
  // An estimate of the characters that fit before a match.
  const visible = Math.max(24, (innerWidth - 850) / 8) * share;
  const type = data.format === 'json' && (data.encoding ? 'MessagePack' : data.schema?.type);
  const plain = data.format === 'json' || /^\s*(\{\s*"|\[\s*["{[])/.test(data.text) ? readable(data.text) : data.text;
  // A search for an escape must show its match.
  const text = needle && data.text.includes(needle) && !plain.includes(needle) ? data.text : plain;
  const at = needle ? text.indexOf(needle) : -1;
  const start = at > visible ? Math.min(at - visible / 2, text.length - visible) : 0;
  return [type && [pill(type, 'accent'), ' '], start > 0 && '…',
    !needle || at < 0 ? text : [text.slice(start, at), h('mark', needle), text.slice(at + needle.length)],
    data.is_cut && '…'];
}
