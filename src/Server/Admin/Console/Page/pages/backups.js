// The newest points of the backups that the node's config names. This module loads when its page is opened.
import { get, session } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { bytes, duration, exact, plural, timestamp } from '../lib/format.js';
import { code, figures, hint, note, section, soft, table } from '../ui/widgets.js';

/** @typedef {{ time_ms: number, cluster_id: string, topics: number, bytes: number, lost: number,
 *   missing_topics: number, incomplete_topics: number }} Point */
/** @typedef {{ url: string, total: number, points: Point[], errors: string[] }} Backup */

/** @param {Point} point */
const lacksOf = point => [
  point.cluster_id !== /** @type {{ cluster_id?: string }} */ (session).cluster_id
    && `of another cluster, ${point.cluster_id}`,
  point.topics === 0 && 'no topic',
  point.missing_topics > 0 && `${plural(point.missing_topics, 'topic')} missing`,
  point.incomplete_topics > 0 && `${plural(point.incomplete_topics, 'topic')} incomplete`,
  point.lost > 0 && `${plural(point.lost, 'offset')} lost`,
].filter(Boolean).join('; ');

/** @type {[string, (point: Point) => unknown, string?][]} */
const COLUMNS = [
  ['Time', point => timestamp(point.time_ms), 'wrap'], ['Topics', point => exact(point.topics), 'num'],
  ['Added', point => bytes(point.bytes), 'num.wide'],
  ['Warnings', point => lacksOf(point) ? h('span.warn', lacksOf(point)) : soft('None'), 'grow'],
];

/** @param {Backup} backup */
const show = ({ url, total, points, errors }) => section(url,
  errors.map(error => note('bad', error)),
  points.length === 0 ? errors.length === 0 && note('bad', 'No restore point: this backup protects nothing.') : [
    figures(['Newest restore point', `${duration(Math.max(0, Date.now() - points[0].time_ms))} ago`],
      ['Its topics', exact(points[0].topics)], ['Restore points', exact(total)]),
    h('div.toolbar', h('div.full', table(`Restore points of ${url}`, COLUMNS, points))),
    h('p.caption', h('code', 'kraftsharp backup verify'), ' checks the records, and ',
      h('code', 'kraftsharp restore --until'), ' takes one of these times.'),
  ]);

const unknown = () => [
  note('', 'This node knows no backup. The CLI makes one:'), code('kraftsharp backup create URL --every 5m'),
  h('p', 'To see its restore points here, set ', h('code', 'kraftsharp.admin.backup.urls=URL'),
    ' in the file of each broker, and restart it.'),
];

/** @param {import('../ui/view.js').View} view */
export const backupsPage = view => [
  hint('A backup keeps records, settings and group offsets outside the cluster. Each run adds a restore point.'),
  view.panel(() => get('/v1/backups', view.signal),
    (/** @type {Backup[]} */ backups) => backups.length ? backups.map(show) : unknown(),
    /** @type {object} */ ({ every: 30_000 })),
];
