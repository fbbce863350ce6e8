// The partitions of a topic, and one partition with its replicas, story and producers.
import { h } from '../lib/dom.js';
import { get, url } from '../lib/api.js';
import { bytes, clock, dateTime, exact } from '../lib/format.js';
import { changesLeader } from '../lib/sentences.js';
import { actionButton, clusterButton, requiring, seenTopics } from '../ui/dialogs.js';
import { PAGE_SIZE, offsetOf, pager } from '../ui/lists.js';
import { colour, dot, empty, hint, link, meter, nodeTag, pill, scroller, section, soft, table } from '../ui/widgets.js';
import { elect, reassign } from '../actions/cluster.js';
import { deleteRecords } from '../actions/topics.js';

const STORY_COLUMNS = 40;

const roleOf = (state, id) => state.leader === id ? 'leader' : state.isr.includes(id) ? 'in sync'
  : state.elr.includes(id) ? 'eligible' : 'out of sync';
const toneOf = (state, id) => state.isr.includes(id) ? colour(id) : state.elr.includes(id) ? 'eligible' : 'offline';
export const replicaDot = (state, id) => dot(toneOf(state, id));

const actions = (view, topic, { partition, leader, replicas }) => [
  leader !== replicas[0]
    && clusterButton('Elect leader', elect(leader === null ? 'unclean' : 'preferred', { topic, partition })),
  clusterButton('Reassign', reassign({ topic, partition }, replicas)),
  h('a.button', { href: url`#/topics/${topic}?partitions=${partition}` }, 'Records'),
  !view.isReadOnly
    && requiring('DELETE', seenTopics.get(topic), actionButton('Delete records', deleteRecords(topic, partition))),
];

export function partitionsTab(view, topic) {
  const load = () => Promise.all([url`/v1/topics/${topic}/partitions?from=${offsetOf(view)}&count=${PAGE_SIZE}`,
    url`/v1/topics/${topic}/sizes`, url`~/topics/${topic}`].map(path => get(path, view.signal)));
  return [
    hint('The leader takes the writes of a partition. A replica is in sync while it keeps up with the leader.'),
    view.panel(load, ([states, replicas, { partitions_count }]) => {
      const sizes = new Map(replicas.map(replica => [`${replica.partition} ${replica.broker}`, replica.size_bytes]));
      const size = (state, id = state.leader) => sizes.get(`${state.partition} ${id}`);
      const largest = Math.max(...states.map(state => size(state) ?? 0));
      return [table('Partitions', [
        ['Partition', ({ partition }) =>
          link(url`#/topics/${topic}/partitions/${partition}`, `Partition ${partition}`)],
        ['Leader', state => state.leader === null ? pill('Offline', 'bad') : nodeTag(state.leader)],
        ['Replicas', state => state.replicas.map(id => h('span.replica', { title: bytes(size(state, id)) },
          replicaDot(state, id), id, !state.isr.includes(id) && soft(` ${roleOf(state, id)}`))), 'wrap'],
        ['Start offset', state => exact(state.log_start_offset), 'num.extra'],
        ['High watermark', state => exact(state.high_watermark), 'num.wide'],
        ['Size', state => [bytes(size(state)), meter(size(state) / largest)], 'num'],
        ['', state => actions(view, topic, state), 'wide'],
      ], states, { key: state => state.partition }), pager(view, partitions_count)];
    }, { every: 2000, watch: ['page'] }),
  ];
}

export function partitionDetail(view, topic, partition) {
  const base = url`/v1/topics/${topic}/partitions`;
  const load = () => Promise.all([`?from=${partition}&count=1`, `/${partition}/replicas`, `/${partition}/story`]
    .map(path => get(base + path, view.signal)));
  return [
    view.panel(load, ([[state], replicas, records]) => [
      section([`Partition ${partition}`, actions(view, topic, state)],
        h('p.lead', state.leader === null ? h('b.bad', 'No leader') : h('b', `Broker ${state.leader} leads`),
          ` in epoch ${state.leader_epoch}. ${state.isr.length} of ${state.replicas.length} replicas are in sync.`),
        hint('An eligible replica is out of sync, but has all committed records and can still become the leader.'),
        replicaTable(state, replicas)),
      section('History', story(steps(records, replicas).slice(-STORY_COLUMNS))),
    ], { every: 1500 }),
    section('Producers', view.panel(() => get(`${base}/${partition}/producers`), rows =>
      !rows.length ? empty('No idempotent producer has written recently.') : table('Producers', [
        ['Producer id', row => row.producer_id], ['Epoch', row => row.producer_epoch, 'num.wide'],
        ['Last sequence', row => row.last_sequence, 'num.wide'],
        ['Last write', row => dateTime(row.last_timestamp_ms), 'wrap'],
        ['Open transaction at', row => exact(row.open_since), 'num'],
      ], rows), { every: 5000 })),
  ];
}

function replicaTable(state, replicas) {
  const endOf = row => Number(row.log_end_offset), start = Number(state.log_start_offset);
  const leader = replicas.find(row => row.broker === state.leader && row.role);
  const end = leader ? endOf(leader) : Math.max(...replicas.map(endOf));
  return table('Replicas', [
    ['Broker', row => nodeTag(row.broker)],
    ['Role', row => pill(roleOf(state, row.broker), state.isr.includes(row.broker) ? 'good' : 'bad')],
    ['Start offset', row => exact(row.log_start_offset), 'num.wide'],
    ['High watermark', row => exact(row.high_watermark), 'num.wide'],
    ['Log end', row => !row.role ? h('span.bad', 'No response')
      : [exact(row.log_end_offset), meter((endOf(row) - start) / (end - start), colour(row.broker))], 'num'],
    // The replicas respond at different times, so a follower can seem to be ahead.
    ['Lag', row => exact(row.role && Math.max(0, end - endOf(row))), 'num'],
  ], replicas);
}

function story(columns) {
  if (!columns.length) return empty('This node remembers no change of this partition.');
  const brokers = [...new Set(columns.flatMap(step => step.replicas))].sort((a, b) => a - b);
  const cell = (step, id) => step.truncated === id ? h('td.offline', step.text)
    : !step.replicas.includes(id) ? h('td', '–')
    : h(`td.${toneOf(step, id)}.${step.leader === id ? 'leads' : ''}`, roleOf(step, id));
  return [
    h('div.story', scroller('History', h('table',
      h('thead', h('tr', h('th', 'Time'), columns.map(({ ms, epoch }) =>
        h('th', { scope: 'col', title: dateTime(ms) }, clock(ms), epoch >= 0 && ` e${epoch}`)))),
      h('tbody', brokers.map(id =>
        h('tr', h('th', { scope: 'row' }, `Broker ${id}`), columns.map(step => cell(step, id)))))))),
    h('p.caption', 'Each column is a change by the controller, or a truncated log. The leader epoch follows the e.'),
  ];
}

/** Returns the state after each metadata record and each truncation. The first records can be missing. */
function steps(records, replicas) {
  let state = { replicas: replicas.map(row => row.broker), elr: [] };
  const changes = records.map(({ data, timestamp_ms: ms }) => state = {
    ms,
    replicas: data.replicas ?? state.replicas,
    isr: data.isr ?? state.isr,
    elr: data.eligibleLeaderReplicas ?? state.elr,
    leader: changesLeader(data) ? data.leader : state.leader,
    epoch: data.leaderEpoch ?? state.epoch + Number(changesLeader(data)),
  });
  const truncations = replicas.flatMap(row => row.events.filter(event => event.what === 'truncated').map(event => ({
    ...changes.findLast(step => step.ms <= event.timestamp_ms) ?? state,
    ms: event.timestamp_ms,
    truncated: row.broker,
    text: `truncated ${exact(event.truncated_from)} → ${exact(event.log_end_offset)}`,
  })));
  return [...changes, ...truncations].filter(step => step.isr).sort((a, b) => a.ms - b.ms);
}
