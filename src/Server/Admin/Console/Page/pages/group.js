// One group: lag, offsets, and members with their partitions.
import { fill, h } from '../lib/dom.js';
import { get, url } from '../lib/api.js';
import { count, duration, exact, partitionName, plural, rate, shorten, sum } from '../lib/format.js';
import { seriesSection } from '../ui/charts.js';
import { actionButton, requiring } from '../ui/dialogs.js';
import { pagedTable } from '../ui/lists.js';
import {
  colour, dot, empty, figures, heading, hint, link, meter, section, soft, table, topicLink,
} from '../ui/widgets.js';
import { deleteGroup, isShare, resetOffsets } from '../actions/groups.js';
import { groupState, progressOf } from './groups.js';

const MAX_LINES = 24, LINE_HEIGHT = 17;

const ago = ms => (ms ?? null) === null ? '–' : `${duration(Math.max(1, Math.round(ms / 1000)) * 1000)} ago`;

export function groupPage(view, id) {
  const load = () => Promise.all([get(url`/v1/groups/${id}`), get(url`/v1/lists/groups?name=${id}`),
    get(url`/v1/groups/${id}/ages`).catch(() => ({ partitions: [] }))]);
  const buttons = h('div.row');
  const rebalances = [];
  const charts = h('div', seriesSection(view, url`/v1/groups/${id}/history`,
    [['Lag', 'full_lag', count], ['Consume rate', 'rate', rate]], rebalances));
  return [
    heading(id, link('#/groups', 'Groups'), buttons),
    view.panel(load, ([group, { items: [listed] }, ages]) => {
      const readsNothing = Boolean(group.purpose) && !group.lags.length;
      charts.hidden = readsNothing;
      const reset = actionButton('Reset offsets', resetOffsets(id, isShare(group)));
      fill(buttons, !readsNothing && requiring('READ', listed, reset),
        requiring('DELETE', listed, actionButton('Delete', deleteGroup(id))));
      if (readsNothing) return workers(group);
      const members = new Map(group.members.sort((a, b) => a.member_id.localeCompare(b.member_id))
        .map((member, i) => [member.member_id, () => [dot(colour(i + 1)), member.instance_id ?? member.client_id]]));
      group = { ...group, lags: partitionsOf(group) };
      // The verdict is from a sample, which is older than the lag beside it.
      if (listed?.progress === 'caught_up' && group.full_lag > listed.full_lag) {
        listed = { ...listed, progress: listed.new_lag_progress, progress_text: listed.new_lag_progress_text };
      }
      const isRetrying = listed?.progress === 'caught_up' && group.retries?.waiting > 0;
      return [
        h('p.lead', groupState(group), ' ', progress(group, listed), ' ',
          group.retries?.note && `${group.retries.note} `,
          soft(`A ${group.type.toLowerCase()} group on broker ${group.coordinator}`,
            group.assignor && `, assignor ${group.assignor}`, group.epoch !== null && `, epoch ${group.epoch}`, '.')),
        figures(['Progress', isRetrying ? 'Retrying' : listed ? progressOf(listed) : '–'],
          ['Lag', exact(group.full_lag)], ['Oldest unread', duration(ages.lag_age_ms)],
          ...group.retries
            ? [['Waiting for a retry', link(url`#/groups/${group.retries.group_id}`, exact(group.retries.waiting))]]
            : isShare(group) ? [] : [['Last commit', ago(ages.last_commit_age_ms)]],
          ['Consume rate', rate(listed?.rate)], ['Produce rate', rate(listed?.produce_rate)]),
        section('Members', h('div.members', memberTable(group, members), diagram(group))),
        section('Offsets', hint(isShare(group) ? 'All records before the start offset are done. Later ones can be too.'
          : 'After a restart or a rebalance, a consumer continues at the committed offset.'),
          offsetTable(view, group, listed, members,
            new Map(ages.partitions.map(row => [partitionName(row), row])))),
      ];
    }, { every: 2000, watch: ['page'] }),
    view.lazy(async () => (await import('./activity.js')).rebalanceSection(view, id, rebalances)),
    charts,
  ];
}

/** Returns the rows of the group's partitions, whose lags add up to that of the group. An unknown lag is null. */
function partitionsOf({ lags, uncommitted }) {
  const rows = new Map(lags.map(row => [partitionName(row), { ...row, lag: row.end === null ? null : row.lag }]));
  for (const row of uncommitted) {
    const name = partitionName(row);
    if (rows.has(name) || row.lag !== 0) rows.set(name, { current: null, ...rows.get(name), ...row });
  }
  return [...rows.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
}

const workers = group => [
  h('p.lead', groupState(group), ` ${group.purpose}. This group reads no topics, so it has no offsets and no lag. `,
    soft(`Its coordinator is broker ${group.coordinator}.`)),
  section('Members', group.protocol_type === 'connect'
    && hint('The REST API of Connect shows the tasks. Each sink has a group of its own, usually connect-NAME.'),
  !group.members.length ? empty('No members.') : table('Members', [
    ['Client', member => member.client_id, 'grow'], ['Host', member => member.host.replace('/', '')],
    ['Member id', member => member.member_id, 'mono.soft.clip.wide'],
  ], group.members)),
];

function progress(group, listed) {
  const { lags, full_lag: lag, full_lag_note: note, retries } = group;
  if (listed?.progress === 'caught_up' && listed.full_lag === lag) {
    if (retries?.note) return 'No new job waits.';
    return ['The group has caught up.', lag > 0 && ' Its lag has only markers, and aborted or deleted records.'];
  }
  const leaderless = lags.filter(row => row.end === null).length;
  return [!isShare(group) && lags.every(row => row.current === null) && 'The group has committed no offsets. ',
    lag > 0 && `The group is ${note ? 'up to ' : ''}${plural(lag, 'record')} behind. `,
    listed?.waiting_partitions > 0 && 'Some partitions stand still while their member reads the backlog of another. ',
    leaderless > 0 && `The lag of ${plural(leaderless, 'partition')} is unknown: no leader responds. `,
    note];
}

function memberTable(group, members) {
  const lags = new Map(group.lags.filter(row => row.lag !== null).map(row => [partitionName(row), Number(row.lag)]));
  const lagOf = ({ assignment }) => assignment.length && assignment.every(item => lags.has(partitionName(item)))
    ? sum(assignment, item => lags.get(partitionName(item))) : null;
  return !members.size ? empty('No members. Offsets can be reset now.') : table('Members', [
    ['Client', member => members.get(member.member_id)(), 'clip'],
    ['Host', member => member.host.replace('/', ''), 'wide'],
    ['Assigned partitions', ({ assignment }) => !assignment.length ? soft('None')
      : [...Map.groupBy(assignment, item => item.topic)].map(([topic, items]) =>
        h('div.row', topicLink(topic), items.map(item => item.partition).sort((a, b) => a - b).join(', '))), 'grow'],
    ['Member id', ({ member_id }) => h('span', { title: member_id }, member_id), 'mono.soft.clip.wide'],
    // The members of a share group read the same partitions, so none has a lag of its own.
    !isShare(group) && ['Lag', member => exact(lagOf(member)), 'num'],
  ], group.members);
}

/** Draws a line from each partition to its member, if the group is small. */
function diagram({ members }) {
  const lines = members.flatMap((member, owner) => member.assignment.map(item => ({ ...item, owner })));
  const rows = Math.max(lines.length, members.length), height = rows * LINE_HEIGHT;
  const y = (i, items) => (i + 0.5) * height / items.length;
  return lines.length > 0 && rows <= MAX_LINES && h('svg.wide', { width: 340, height, 'aria-hidden': 'true' },
    lines.map(({ topic, partition, owner }, i) => h(`g.${colour(owner + 1)}`,
      h('text', { x: 122, y: y(i, lines), 'text-anchor': 'end' }, `${shorten(topic, 15)}-${partition}`),
      h('path', { d: `M130 ${y(i, lines)}C175 ${y(i, lines)} 175 ${y(owner, members)} 220 ${y(owner, members)}` }))),
    members.map((member, i) => h(`g.${colour(i + 1)}`, h('circle', { cx: 220, cy: y(i, members), r: 4 }),
      h('text', { x: 230, y: y(i, members) }, shorten(member.instance_id ?? member.client_id, 16)))));
}

function offsetTable(view, group, listed, members, ages) {
  const largest = group.lags.reduce((max, row) => Math.max(max, Number(row.lag)), 0);
  return pagedTable(view, 'Offsets', [
    ['Partition', row => link(url`#/topics/${row.topic}/partitions/${row.partition}`, partitionName(row)), 'grow'],
    !isShare(group) && ['Member', row => members.get(row.member_id)?.() ?? soft('None'), 'clip.wide'],
    [isShare(group) ? 'Start offset' : 'Committed', row => row.current === null ? '–' : h('a', {
      title: 'Show the next records of the group',
      href: url`#/topics/${row.topic}?partitions=${row.partition}&from_offset=${row.current}&order=oldest`,
    }, exact(row.current)), 'num'],
    ['High watermark', row => exact(row.end), 'num.wide'],
    !isShare(group) && ['Last commit', row => ago(ages.get(partitionName(row))?.last_commit_age_ms), 'num.extra'],
    ['Oldest unread', row => duration(ages.get(partitionName(row))?.lag_age_ms), 'num.wide'],
    ['Lag', row => [exact(row.lag), meter(Number(row.lag) / largest)], 'num'],
    ['', row => requiring('READ', listed,
      actionButton('Reset', resetOffsets(group.group_id, isShare(group), row.topic, row.partition)))],
  ], group.lags, isShare(group) ? 'No start offsets.' : 'No committed offsets.', partitionName);
}
