// The tiered storage of a topic: its sizes, and the switch.
import { h } from '../lib/dom.js';
import { call, get, url } from '../lib/api.js';
import { bytes, duration } from '../lib/format.js';
import { live } from '../lib/live.js';
import { changeButton, openAction, openDialog } from '../ui/dialogs.js';
import { field } from '../ui/forms.js';
import { LIST_QUERY, pagedTable } from '../ui/lists.js';
import { button, facts, figures, hint, nodeTag, note, pill, section, soft, toolbar } from '../ui/widgets.js';
import { healthReasons } from '../actions/cluster.js';

/** @typedef {'local_bytes' | 'remote_bytes' | 'upload_lag_bytes'} Size */
/** @typedef {Record<Size, number | null> & { partition: number, leader: number | null, error: string | null }} Row */
/** @typedef {{ is_available: boolean, is_tiered: boolean, is_copying: boolean, partitions: Row[],
 *   is_failing: boolean, store: ?string, limits: ?Limits }} Tiering */
/** @typedef {Record<`${'local_retention' | 'segment' | 'copy_lag'}_${'ms' | 'bytes'}`, number>} Limits */
/** @typedef {Record<string, string | null | undefined>} Configs A null resets a config, and undefined keeps it. */
/** @typedef {{ sentences: string[] } | null} Loss */

/** @type {[string, Size][]} */
const SIZES = [['Local', 'local_bytes'], ['Remote', 'remote_bytes'], ['Upload lag', 'upload_lag_bytes']];
const KEEP = 'New records stay on the disks. The remote records stay readable until the retention deletes them.';
const DELETE = 'The topic keeps only the records that are on the disks now. All others are deleted for ever.';

/** An action that changes configs of a topic, after a dry run that says which records it deletes.
 * @param {string} topic @param {(values: Configs) => Configs} configsOf */
function change(topic, configsOf) {
  const path = url`~/topics/${topic}/configs:alter`;
  const pairs = (/** @type {Configs} */ values) =>
    Object.entries(configsOf(values)).filter(([, value]) => value !== undefined);
  const body = (/** @type {Configs} */ values) => ({
    data: pairs(values).map(([name, value]) => ({ name, value, operation: value === null ? 'DELETE' : 'SET' })),
  });
  return {
    topic,
    request: (/** @type {Configs} */ values) => ['POST', path, body(values)],
    command: (/** @type {Configs} */ values) => ['topics', 'alter', topic, ...pairs(values)
      .map(([name, value]) => value === null ? ['--delete-config', name] : ['--config', `${name}=${value}`])],
    check: (/** @type {Configs} */ values) =>
      call('POST', `${path}?dry_run=true&estimate=true`, body(values), undefined),
    preview: (/** @type {Loss} */ loss) => loss?.sentences.map(text => note('warn', text)),
  };
}

/** @param {string} topic */
const switchOn = topic => ({
  ...change(topic, values => ({
    'remote.storage.enable': 'true', 'remote.log.copy.disable': null, 'remote.log.delete.on.disable': null, ...values,
  })),
  title: `Switch tiering on for ${topic}`,
  submit: 'Switch on',
  about: 'Closed segments are copied to the object store, the old ones too. Consumers still read all records.',
  fields: [
    field('local.retention.ms', 'Keep on the disks for', { unit: 'local.retention.ms', value: '1d', half: true }),
    field('retention.ms', 'Keep in all for',
      { unit: 'retention.ms', optional: true, half: true, placeholder: 'Unchanged, 365d or forever' }),
  ],
  done: () => `${topic} is tiered.`,
});

/** @param {string} topic */
const stopCopying = topic => ({
  ...change(topic, () =>
    ({ 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2', 'local.retention.bytes': '-2' })),
  title: `Stop copying ${topic}`,
  submit: 'Stop copying',
  about: `${KEEP} The disks need free space for the whole retention.`,
  done: () => `${topic} is no longer copied.`,
});

/** @param {string} topic */
const deleteRemote = topic => ({
  ...change(topic, () => ({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })),
  title: `Delete the remote records of ${topic}`,
  submit: 'Delete remote records',
  about: DELETE,
  danger: true,
  confirm: topic,
  done: () => `${topic} is no longer tiered.`,
});

/** @param {string} topic */
function switchOff(topic) {
  const choose = (/** @type {object} */ action) => () => {
    dialog.close();
    openAction(action);
  };
  const dialog = openDialog(`Switch tiering off for ${topic}`, '', h('p', 'There are two ways.'),
    toolbar(button('Keep the remote records', choose(stopCopying(topic)), 'primary'), soft(KEEP)),
    toolbar(button('Delete the remote records', choose(deleteRemote(topic)), 'danger'), soft(DELETE)));
}

/** The health has the findings of all brokers, also of one that only reads. @returns {{ code: string }[]} */
const storeFaults = () => (/** @type {any} */ (live).overview?.health.reasons ?? [])
  .filter((/** @type {{ code: string }} */ { code }) => /^remote-(store|object)-/.test(code));

/** @param {number} ms @param {number} size */
const limit = (ms, size) => [ms >= 0 && duration(ms), size >= 0 && bytes(size)].filter(Boolean).join(' or ');

/** @param {Tiering} tiering */
function whyNothingIsRemote({ partitions, limits }) {
  if (partitions.every(row => row.local_bytes === 0)) return 'The topic has no records.';
  if (partitions.some(row => row.upload_lag_bytes)) {
    return `Closed segments wait for the next round of uploads, or for the end of an open transaction${
      limits?.copy_lag_ms && limits.copy_lag_bytes ? ', and for remote.copy.lag.ms or remote.copy.lag.bytes' : ''}.`;
  }
  return ['Only closed segments are copied, and the first ones are still open.', limits && ` A segment closes after ${
    limit(limits.segment_ms, limits.segment_bytes)}, or when it passes the local retention.`];
}

/** @param {Tiering} tiering */
function state(tiering) {
  const { store, limits, partitions } = tiering, reasons = storeFaults();
  const isWaiting = tiering.is_copying && partitions.every(row => row.remote_bytes === 0);
  return [
    facts(store && ['Store', store],
      limits && ['Local retention', limit(limits.local_retention_ms, limits.local_retention_bytes) || 'No limit']),
    h('div', healthReasons({ reasons }), reasons.length === 0 && (tiering.is_failing
      ? note('bad', partitions.find(row => row.error)?.error ?? 'The object store fails.')
      : isWaiting && note('', 'Nothing is in the store yet. ', whyNothingIsRemote(tiering)))),
  ];
}

/** @param {string} topic @param {Tiering} tiering */
function controls(topic, { is_tiered: isTiered, is_copying: isCopying, is_failing: isFailing }) {
  const on = isFailing || storeFaults().length ? pill('On, but the store has a fault', 'bad') : pill('On', 'good');
  const toggle = changeButton(isCopying ? 'Switch off' : 'Switch on',
    () => isCopying ? switchOff(topic) : openAction(switchOn(topic)), isCopying ? '' : 'primary');
  if (isCopying) return toolbar(h('b', 'Tiering'), on, toggle);
  if (!isTiered) return toolbar(h('b', 'Tiering'), pill('Off'), toggle);
  return toolbar(h('b', 'Tiering'), pill('Read-only', 'warn'), toggle,
    changeButton('Delete the remote records', () => openAction(deleteRemote(topic)), 'danger'), soft(KEEP));
}

/** @param {import('../ui/view.js').View} view @param {Row[]} rows */
function sizes(view, rows) {
  const isComplete = rows.every(row => row.remote_bytes !== null);
  const total = (/** @type {Size} */ size) => isComplete ? rows.reduce((sum, row) => sum + Number(row[size]), 0) : null;
  return [
    h('div.strip', figures(...SIZES.map(([title, size]) => [title, bytes(total(size))]))),
    section('By partition', pagedTable(view, 'Tiered partitions', [
      ['Partition', (/** @type {Row} */ row) => row.partition],
      ['Leader', (/** @type {Row} */ row) => row.leader === null ? pill('None', 'bad') : nodeTag(row.leader)],
      ...SIZES.map(([title, size]) => [title, (/** @type {Row} */ row) => bytes(row[size]), 'num']),
    ], rows, '', (/** @type {Row} */ row) => row.partition)),
  ];
}

/** @param {import('../ui/view.js').View} view @param {string} topic */
export const tieringTab = (view, topic) => [
  hint('Tiering moves old segments to object storage. The upload lag is the closed segments that are not copied yet.'),
  view.panel(() => get(url`/v1/topics/${topic}/tiering`, view.signal), (/** @type {Tiering} */ tiering) =>
    tiering.is_available
      ? [controls(topic, tiering), state(tiering), tiering.is_tiered && sizes(view, tiering.partitions)]
      : note('', 'The brokers have no object store. Set ', h('code', 'remote.log.storage.system.enable=true'), ' and ',
        h('code', 'kraftsharp.remote.storage.url'), ' on each, and restart them.'),
  /** @type {any} */ ({ every: 2000, watch: LIST_QUERY })),
];
