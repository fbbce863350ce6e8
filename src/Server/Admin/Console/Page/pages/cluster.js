// The overview: health, brokers, quorum, events and history.
import { h } from '../lib/dom.js';
import { session } from '../lib/api.js';
import { byteRate, bytes, count, dateTime, duration, exact, plural, rate, sum } from '../lib/format.js';
import { live, overview } from '../lib/live.js';
import { loadEvents } from '../lib/sentences.js';
import { chart, historySection, timeAxis } from '../ui/charts.js';
import { changeButton, clusterButton, clusterRights, openAction, requiring } from '../ui/dialogs.js';
import { incomplete } from '../ui/lists.js';
import { showTour } from '../ui/tour.js';
import {
  button, colour, dot, empty, figures, heading, hint, link, meter, nodeTag, note, pill, section, soft, table,
} from '../ui/widgets.js';
import { addVoter, controllerListener, removeVoter } from '../actions/cluster.js';
import { findings } from './findings.js';

export const HEALTH = {
  Green: ['Green', 'good', 'All partitions are available and in sync.'],
  Yellow: ['Yellow', 'warn', 'All partitions are available, but the cluster needs attention.'],
  Red: ['Red', 'bad', 'Some reads or writes fail.'],
};
const ABSENT = { fenced: 'Fenced', stopping: 'Stopping', unreachable: 'Unreachable' };
const DAY = 864e5, SILENT_MS = 3000;
const CHARTS = [
  ['Records in', rate, 'records_in'], ['Bytes in', byteRate, 'bytes_in'], ['Bytes out', byteRate, 'bytes_out'],
  ['Produce latency, p50 / p99', duration, 'produce_p50_ms', 'produce_p99_ms'],
  ['Fetch latency, p50 / p99', duration, 'fetch_p50_ms', 'fetch_p99_ms'],
  ['Lag of groups, by coordinator', count, 'full_lag'], ['Size of logs', bytes, 'log_bytes'],
  ['CPU cores', value => value?.toFixed(2) ?? '–', 'cpu'], ['Memory', bytes, 'memory_bytes'],
];

export function clusterPage(view) {
  let events = [];
  const sampled = render => view.panel(overview, render, { events: ['sample'] });
  return [
    heading('Cluster', null, button('Take the tour', () => showTour())),
    h('p.soft.cluster', session.cluster_name && [h('b', session.cluster_name), ' · '],
      `Cluster id ${session.cluster_id} · Node ${session.node} runs KRaftSharp ${session.version}`),
    h('div.summary', sampled(summary)),
    h('div.brokers', section('Brokers',
      hint('A broker leads some partitions and keeps replicas of others. A fenced broker leads none.'),
      sampled(now => brokerTable(now, now.brokers)))),
    h('div.pair',
      section(['Quorum', sampled(now => now.is_quorum_dynamic && requiring('ALTER', clusterRights(),
        changeButton('Add voter', () => openAddVoter([]), 'small')))],
        hint('The voters replicate the metadata log. Their leader is the active controller.'), sampled(quorum)),
      section(['Events', link('#/events', 'Who did what')], view.panel(loadEvents, loaded => {
        events = [...loaded, ...live.events].sort((a, b) => a.ms - b.ms).slice(-100).reverse();
        return !events.length ? empty('No events yet.') : h('ol.log.short', { tabindex: 0, 'aria-label': 'Events' },
          events.map(event => h('li', h('time', dateTime(event.ms)), h(`span.${event.tone}`, event.text))));
      }, { every: 15_000, events: ['committed', 'connected', 'noted'] }))),
    historySection(view, '/v1/history', nodes => [withoutHistory(nodes), nodeHistory(nodes, events)]),
    section('Scrubbing',
      hint('Each broker checks its files in the background. The counts begin at its last start.'),
      sampled(now => scanTable(now.nodes))),
  ];
}

function summary({ partitions, brokers, nodes, health, controller }) {
  const [, tone, sentence] = HEALTH[health.status], all = partitions.partitions;
  const share = (name, missing, total) =>
    [name, h(missing ? 'span.bad' : 'span', exact(total - missing)), `of ${exact(total)}`];
  const counted = (name, missing) => health.outage ? [name, soft('Unknown')] : share(name, missing, all);
  return [
    h('p.lead', dot(tone), health.outage
      ? [h('b', 'There is no active controller.'),
        ' Partitions cannot get new leaders, and changes are rejected.']
      : [h('b', sentence), ` ${plural(partitions.topics, 'topic')}, ${plural(all, 'partition')}. `,
        `Node ${controller} is the active controller.`]),
    h('div', findings(health, brokers)),
    figures(share('Brokers online', brokers.filter(broker => broker.state !== 'alive').length, brokers.length),
      counted('Partitions online', partitions.offline), counted('Fully in sync', partitions.under_replicated),
      ['Records in', rate(sum(nodes, node => node.messages_in))],
      ['Bytes in', byteRate(sum(nodes, node => node.bytes_in))],
      ['Bytes out', byteRate(sum(nodes, node => node.bytes_out))]),
  ];
}

export function brokerTable(now, brokers) {
  const rows = brokers.map(broker => ({ ...now.nodes.find(sample => sample.node === broker.id), ...broker }));
  const state = row => row.is_held ? pill('Fenced by request', 'warn')
    : row.state !== 'alive' ? pill(row.down_since_ms ? 'Down' : ABSENT[row.state], 'bad')
      : row.disks ? pill('Online', 'good') : pill('No figures', 'warn');
  return table('Brokers', [
    ['Broker', row => link(`#/cluster/${row.id}`, dot(colour(row.id)), `Broker ${row.id}`)],
    ['State', row => [state(row), ' ', row.is_cordoned && [pill('Cordoned', 'warn'), ' '],
      row.id === now.controller && pill('Controller')]],
    ['Address', row => row.host && `${row.host}:${row.port}`, 'wrap.wide'],
    rows.some(row => row.rack) && ['Rack', row => row.rack, 'extra'],
    [now.health.outage ? 'Last known leaders' : 'Leaders',
      row => [exact(row.leads), meter(row.leads / now.partitions.partitions, colour(row.id))], 'num'],
    ['Replicas', row => exact(row.keeps), 'num.extra'],
    ['In', row => byteRate(row.bytes_in), 'num.wide'], ['Out', row => byteRate(row.bytes_out), 'num.wide'],
    ['Connections', row => exact(row.connections), 'num.extra'],
    ['Disk free', ({ disks }) => !disks?.length ? '–' : disks.some(disk => !disk.is_online) ? pill('Offline', 'bad')
      : bytes(Math.min(...disks.map(disk => Number(disk.free_bytes)))), 'num.wide'],
    ['', row => /^https?:/.test(row.admin) && link(`${row.admin}/`, 'Console'), 'wide'],
  ], rows, { key: row => row.id });
}

function scanTable(nodes) {
  const damaged = row => sum(row.disks, disk => disk.damaged?.length ?? 0);
  const state = row => {
    if (damaged(row)) return pill(plural(damaged(row), 'corrupt log'), 'bad');
    if (row.scan.failure) return pill('Files left out', 'warn');
    return row.scan.progress === null ? pill('Nothing found', 'good') : ['Scanning', meter(row.scan.progress)];
  };
  const rows = nodes.filter(row => row.scan);
  return !rows.length ? empty('No running broker reports a scan.') : table('Scrubbing', [
    ['Broker', row => nodeTag(row.node)], ['State', state],
    ['Last complete scan', ({ scan }) => scan.completed_ms ? dateTime(scan.completed_ms) : soft('None yet'), 'wrap'],
    ['Checked', ({ scan }) => bytes(scan.scanned_bytes), 'num.extra'],
    ['Logs found corrupt', ({ scan }) => exact(scan.damaged_logs), 'num.wide'],
    ['Logs repaired', ({ scan }) => exact(scan.repaired_logs), 'num.wide'],
    ['Indexes rebuilt', ({ scan }) => exact(scan.rebuilt_indexes), 'num.wide'],
  ], rows, { key: row => row.node });
}

/** `addresses` are the listeners of the new voter, if it is known. */
async function openAddVoter(addresses, directory) {
  const name = await controllerListener();
  openAction(addVoter({ name, directory, ...addresses.find(one => one.name === name) ?? addresses[0] }));
}

function voterButton(row, isVoter, { quorum, controllers = [] }) {
  if (isVoter) return quorum.voters.length > 1 && clusterButton('Remove', removeVoter(row.id));
  const addresses = controllers.filter(one => one.id === row.id);
  return addresses.length > 0
    && requiring('ALTER', clusterRights(), changeButton('Add', () => openAddVoter(addresses, row.directory_id)));
}

function quorum(now) {
  const { quorum, time_ms, nodes, health, is_quorum_dynamic } = now;
  if (!quorum) return note('bad', health.outage?.message ?? 'The leader has not described the quorum in time.');
  const isVoter = row => quorum.voters.includes(row);
  const isSilent = ({ last_fetch_ms: ms }) => !ms || time_ms - ms > SILENT_MS;
  const role = row => {
    if (row.id === quorum.leader) return 'Leader';
    if (isSilent(row)) return [isVoter(row) ? 'Voter ' : 'Observer ', pill('Not fetching', 'bad')];
    return isVoter(row) ? 'Follower' : 'Observer';
  };
  // A leader knows only the fetches since its own election.
  const lastFetch = row => {
    if (!isSilent(row)) return 'now';
    return h('span.bad', row.last_fetch_ms ? `${duration(time_ms - row.last_fetch_ms)} ago` : 'not since the election');
  };
  const latency = nodes.find(row => row.node === quorum.leader)?.commit_ms;
  return [table('Quorum', [
    ['Node', row => link(`#/cluster/${row.id}`, dot(colour(row.id)), `Node ${row.id}`)],
    ['Role', role],
    ['Log end', row => row.log_end_offset < 0 ? '–' : exact(row.log_end_offset), 'num.wide'],
    ['Lag', row => row.log_end_offset < 0 ? '–' : exact(Math.max(0, row.lag)), 'num.wide'],
    ['Last fetch', row => row.id === quorum.leader ? '–' : lastFetch(row), 'wrap'],
    is_quorum_dynamic && ['', row => voterButton(row, isVoter(row), now)],
  ], [...quorum.voters, ...quorum.observers]),
  h('p.caption', `Epoch ${quorum.epoch}. A majority has all records below offset ${exact(quorum.high_watermark)}.`,
    latency > 0 && ` A commit takes ${duration(latency)}.`,
    !is_quorum_dynamic && ' The voters are static.')];
}

function fullOn({ full_at_ms: ms, growth_bytes_per_day: growth }) {
  if (growth === null) return soft('Needs 10 minutes of history');
  if (ms === null) return soft('Not at this rate');
  const left = Math.max(0, Number(ms) - Date.now());
  return h(left < 7 * DAY ? 'b.bad' : 'span', `${dateTime(ms).slice(0, 10)}, in ${duration(left)}`);
}

const withoutHistory = nodes => incomplete({ missing_nodes: (live.overview?.brokers ?? []).map(broker => broker.id)
  .filter(id => !nodes.some(({ node }) => node === id)) });

export function nodeHistory(nodes, events) {
  if (!nodes.length) return empty('No history: the node is not a running broker.');
  nodes.sort((a, b) => a.node - b.node);
  const axis = timeAxis(nodes.map(node => node.history));
  const used = disk => Number(disk.total_bytes) - Number(disk.free_bytes);
  return [
    h('div.charts', CHARTS.map(([title, format, ...names]) => chart(title, format, axis,
      nodes.map(({ node, history }) =>
        ({ name: `Broker ${node}:`, tone: colour(node),
          series: names.map(name => history.series[name] ?? []) })), events))),
    section('Disks', table('Disks', [
      ['Broker', disk => nodeTag(disk.node)], ['Log directory', disk => disk.path, 'mono.grow.wide'],
      ['Used', disk => [`${bytes(used(disk))} of ${bytes(disk.total_bytes)}`,
        meter(used(disk) / Number(disk.total_bytes))], 'num'],
      ['Growth per day', ({ growth_bytes_per_day: n }) => n < 0 ? `-${bytes(-n)}` : bytes(n), 'num.wide'],
      ['Full on', fullOn, 'wrap'],
    ], nodes.flatMap(({ node, disks }) => disks.map(disk => ({ ...disk, node }))))),
  ];
}
