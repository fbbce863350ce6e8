// Formats numbers, times and bytes. A number can be a BigInt, or null if it is unknown.
const orDash = format => value => value === null || value === undefined ? '–' : format(value);
const grouped = new Intl.NumberFormat('en');
const brief = value => String(Number(value.toFixed(value < 100 ? 1 : 0)));
const scaled = units => orDash(value => {
  const [size, unit] = units.findLast(([size]) => value >= size) ?? units[0];
  return brief(Number(value) / size) + unit;
});

export const exact = orDash(value => grouped.format(value));
export const count = scaled([[1, ''], [1e3, 'k'], [1e6, 'M'], [1e9, 'G']]);
export const bytes = scaled([' B', ' KiB', ' MiB', ' GiB', ' TiB', ' PiB'].map((unit, i) => [1024 ** i, unit]));
export const duration = scaled([[1, ' ms'], [1e3, ' s'], [6e4, ' min'], [36e5, ' h'], [864e5, ' d']]);
export const rate = orDash(value => `${count(value)}/s`);
export const byteRate = orDash(value => `${bytes(value)}/s`);
export const plural = (number, noun) => `${exact(number)} ${noun}${Number(number) === 1 ? '' : 's'}`;
export const sum = (items, valueOf) => items.reduce((total, item) => total + valueOf(item), 0);
export const shorten = (text, max) => text.length > max ? `${text.slice(0, max - 1)}…` : text;
export const firstOf = (names, max) =>
  names.slice(0, max).join(', ') + (names.length > max ? ` and ${names.length - max} more` : '');
export const partitionName = item => `${item.topic}-${item.partition}`;

const isDate = ms => ms >= 0 && ms < 25e13;
const offsetOf = ms => -Math.round(new Date(ms).getTimezoneOffset()) * 6e4;
export const zone = ms => (offsetOf(ms) < 0 ? '-' : '+') + new Date(Math.abs(offsetOf(ms))).toISOString().slice(11, 16);

/** Local time as "2026-01-31 12:00:00.000 +01:00", which the tool reads. Producers can set any timestamp: one that is
 *  no date stays a number. */
export const timestamp = orDash(ms => !isDate(ms) ? String(ms)
  : `${new Date(ms + offsetOf(ms)).toISOString().slice(0, -1).replace('T', ' ')} ${zone(ms)}`);
export const dateTime = ms => timestamp(ms).replace(/\.\d+/, '');
export const clock = ms => timestamp(ms).slice(11, 19);

export const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));
export const toBase64 = data => btoa(Array.from(data, byte => String.fromCharCode(byte)).join(''));
export const utf8 = text => new TextEncoder().encode(text);

/** The stored bytes of a key, a value or a header value from the search route. */
export const storedBytes = data =>
  data.schema || data.encoding || data.format === 'base64' ? fromBase64(data.base64 ?? data.text) : utf8(data.text);
export const hex = data => Array.from(data, byte => byte.toString(16).padStart(2, '0')).join(' ');

export const hexDump = data => Array.from({ length: Math.ceil(data.length / 16) }, (_, line) => {
  const row = data.subarray(line * 16, line * 16 + 16);
  const text = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
  return `${(line * 16).toString(16).padStart(8, '0')}  ${hex(row).padEnd(47)}  ${text}`;
}).join('\n');
