// JSON with exact numbers. The browser's parser rounds integers above 2^53, and turns 1.10 into 1.1.
export const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
const MAX_INDENT = 40;

/** Parses a response. An integer that a double cannot hold becomes a BigInt. */
export function parse(text) {
  if (!/[:,[]\s*-?\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(TOKENS, token =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `{"$bigint":"${token}"}` : token);
  return JSON.parse(marked, (_, value) => value?.$bigint ? BigInt(value.$bigint) : value);
}

/** Valid JSON text that `stringify` embeds unchanged. */
export class RawJson {
  constructor(text) {
    JSON.parse(text);
    this.text = text;
  }
}

export function stringify(value) {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof RawJson) return value.text;
  if (Array.isArray(value)) return `[${value.map(stringify)}]`;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  return `{${Object.entries(value).filter(([, item]) => item !== undefined)
    .map(([name, item]) => `${JSON.stringify(name)}:${stringify(item)}`)}}`;
}

export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Replaces the Unicode escapes of visible characters, for display. The JSON keeps its meaning, and can be cut off.
 *  @param {string} text
 *  @returns {string} */
export const readable = text => text.replace(/\\\\|\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|\\u[\da-f]{4}/gi, escape => {
  const character = JSON.parse(`"${escape.toLowerCase()}"`);
  return /["\\\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/u.test(character) ? escape : character;
});

export const compact = text => text.match(TOKENS).map(token => token[0] === '"' ? token : token.replace(/\s/g, ''))
  .join('');

/** Returns the deepest nesting of objects and arrays. */
export function depthOf(text) {
  let depth = 0, deepest = 0;
  for (const token of text.match(TOKENS)) {
    if (token === '{' || token === '[') deepest = Math.max(deepest, ++depth);
    if (token === '}' || token === ']') depth--;
  }
  return deepest;
}

/** Indents JSON without changing a token. Returns other text as it is. */
export function pretty(text) {
  if (!isJson(text)) return text;
  let depth = 0;
  const newLine = step => `\n${'  '.repeat(Math.min(depth += step, MAX_INDENT))}`;
  return text.match(TOKENS).map(token => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    return token === ',' ? token + newLine(0) : token === ':' ? ': ' : token;
  }).join('');
}
