// The event stream: an overview of the cluster every second, and metadata records as they are committed.
import { emit, get, url } from './api.js';
import { parse } from './json.js';

/** `events` are changes that no metadata record describes. `bootstrap` is a broker's address. */
export const live = { overview: null, events: [], bootstrap: null };
// A sample can take two seconds. A frozen node keeps the stream open, so only its silence shows.
const SILENCE_MS = 3000;
let source = null, retry = null, pending = null, silence = null;

function expectSample() {
  clearTimeout(silence);
  silence = setTimeout(() => emit('disconnected'), SILENCE_MS);
}

function accept(now) {
  expectSample();
  const before = live.overview ?? now;
  const note = (tone, text) => {
    live.events = [...live.events.slice(-99), { tone, text, ms: now.time_ms }];
    emit('noted');
  };
  if (before.controller !== now.controller) {
    if (now.controller === null) note('bad', 'The quorum has no leader');
    else emit('noted'); // the new controller has an event
  }
  const [was, is] = [before, now].map(overview => overview.partitions.under_replicated > 0);
  if (is && !was) note('warn', 'Partitions are under-replicated');
  if (was && !is) note('good', 'All replicas are in sync again');
  live.overview = now;
  setBrokers(now.brokers.filter(broker => broker.state === 'alive'));
  emit('sample', now);
}

/** Emits "committed" for changes, at most twice a second, because panels reload on it. */
function announce(records) {
  if (records.every(record => record.type === 'NoOpRecord')) return emit('heartbeat');
  pending ??= setTimeout(() => {
    pending = null;
    emit('committed');
  }, 500);
}

function setBrokers(brokers) {
  if (brokers.length) live.bootstrap = `${brokers[0].host}:${brokers[0].port}`;
}

/** Loads the brokers for a user who may not read the stream. */
export const loadBrokers = async () => setBrokers((await get(url`~/brokers`)).data);
export const overview = () => live.overview ?? get('/v1/overview');

export function disconnect() {
  clearTimeout(retry);
  clearTimeout(silence);
  source?.close();
}

export function connect() {
  disconnect();
  expectSample();
  source = new EventSource('/v1/events');
  source.addEventListener('sample', event => accept(parse(event.data)));
  source.addEventListener('metadata', event => announce(parse(event.data)));
  source.onopen = () => emit('connected');
  source.onerror = () => {
    emit('disconnected');
    // The browser does not retry after an HTTP error.
    if (source.readyState === EventSource.CLOSED) retry = setTimeout(connect, 2000);
  };
}
