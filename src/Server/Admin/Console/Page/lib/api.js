// Calls the node that served this page, and distributes its events.
import { parse, stringify } from './json.js';

const UNREACHABLE = 'This node does not respond. Every other broker serves the same console.';
// These codes of a node's 5xx responses mean that it has not begun the change.
const NOT_BEGUN = [50003, 50101, 50302];
const WRITE_TIMEOUT_MS = 90_000;
const bus = new EventTarget();

/** The response of /v1/session. */
export const session = {};
export const allows = operation => session.cluster_operations.includes(operation);
export const emit = (name, detail) => bus.dispatchEvent(new CustomEvent(name, { detail }));
export const on = (name, listener, signal) => bus.addEventListener(name, event => listener(event.detail), { signal });

/** A template tag that percent-encodes its values. "~" stands for the cluster's path in the v3 API. */
export const url = (parts, ...values) =>
  String.raw(parts, ...values.map(encodeURIComponent)).replace(/^~/, `/v3/clusters/${session.cluster_id}`);

/** Appends the parameters that have a value. An array repeats its parameter. */
export function withQuery(path, parameters) {
  const pairs = Object.entries(parameters).flatMap(([name, value]) => [value].flat().map(item => [name, item]))
    .filter(([, value]) => (value ?? '') !== '' && value !== false);
  return pairs.length ? path + (path.includes('?') ? '&' : '?') + new URLSearchParams(pairs) : path;
}

function unreachable(error) {
  throw error.name === 'AbortError' ? error : new Error(UNREACHABLE);
}

// A browser removes the segments "." and ".." from a path, even if they are escaped, and would call another route.
function checkNames(path) {
  const name = path.split('?')[0].split('/').find(segment => segment === '.' || segment === '..');
  if (name) throw Object.assign(new Error(`A browser cannot send the name "${name}". Use the CLI.`), { status: 400 });
}

// A page on plain HTTP has no crypto.randomUUID.
const newId = () =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), byte => byte.toString(16).padStart(2, '0')).join('');

async function send(method, path, body, signal, conditions) {
  checkNames(path);
  const headers = { 'content-type': 'application/json', ...conditions };
  const response = await fetch(path, { method, signal, headers, body: stringify(body) }).catch(unreachable);
  if (response.ok) return response;
  if (response.status === 401 && path !== '/v1/session') emit('unauthorized');
  const error = await response.json().catch(() => ({}));
  throw refusalOf(error, response.status);
}

/** Converts the body of an error. */
export const refusalOf = ({ error_code: code, message }, status) =>
  Object.assign(new Error(message ?? `HTTP ${status}`), { status, code });

/** Sends a request that changes nothing. Returns the body as `result`, and the `warnings` of the node. A dry run can
 *  also return the `state` that it has found. */
export async function ask(method, path, body, signal, conditions) {
  const response = await send(method, path, body, signal, conditions), text = await response.text().catch(unreachable);
  const warnings = JSON.parse(`[${response.headers.get('kraftsharp-warning') ?? ''}]`);
  return { result: text ? parse(text) : null, warnings, state: response.headers.get('etag') };
}

/** Returns the error for a write that has failed with `cause`. It has `isInDoubt` unless the node has refused. */
export function failureOfWrite(cause) {
  if (cause.status < 500 || NOT_BEGUN.includes(cause.code)) return cause;
  const reason = cause.status ? cause.message.replace(/\.?$/, '.') : 'The response of the node did not arrive.';
  return Object.assign(new Error(`${reason} The change may have been made, so check before you try again.`),
    { isInDoubt: true, reason, status: cause.status });
}

/** Works like `ask` for any request. The error of a write says if it may have been made. With the `state` of a dry run
 *  as `seen`, the node rejects the change if the state is another one by then. */
export async function change(method, path, body, signal, seen) {
  if (method === 'GET' || /[?&]dry_run=true/.test(path)) return ask(method, path, body, signal);
  // A browser sends a request again if its connection is reset. The nodes know such a copy by the id.
  const conditions = { 'kraftsharp-request-id': newId(), ...seen && { 'if-match': seen } };
  try {
    return await ask(method, path, body, AbortSignal.timeout(WRITE_TIMEOUT_MS), conditions);
  } catch (error) {
    throw failureOfWrite(error);
  }
}

export const call = async (method, path, body, signal) => (await change(method, path, body, signal)).result;

export const get = (path, signal) => call('GET', path, undefined, signal);

/** Reads all pages of a v3 list. */
export async function getAll(path) {
  const { data, metadata } = await get(path), next = metadata.next && new URL(metadata.next);
  return next ? [...data, ...await getAll(next.pathname + next.search)] : data;
}

/**
 * Runs a search and returns { records, progress, ends }. `onProgress` receives the same object while it grows.
 * Without a `topic`, the query names several, and `ends` has the last line of each.
 */
export async function search(topic, query, signal, onProgress) {
  const path = topic ? url`/v1/topics/${topic}/search` : '/v1/search';
  const response = await send('GET', withQuery(path, query), undefined, signal);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  const result = { records: [], progress: null, ends: [], length: 0 };
  for (let rest = ''; ;) {
    const { value, done } = await reader.read().catch(unreachable);
    if (done) break;
    const lines = value.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop();
    result.length += value.length;
    for (const line of lines.map(parse)) {
      if (line.type === 'record') result.records.push(line);
      else result.progress = line;
      if (line.type === 'end') result.ends.push(line);
    }
    signal.throwIfAborted();
    onProgress?.(result);
  }
  if (result.progress?.type !== 'end' || result.progress.topics_left > 0) throw new Error(UNREACHABLE);
  return result;
}
