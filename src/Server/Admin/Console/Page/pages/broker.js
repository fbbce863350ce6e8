import { h } from '../lib/dom.js';
import { get, url } from '../lib/api.js';
import { bytes, duration, exact } from '../lib/format.js';
import { overview } from '../lib/live.js';
import { historySection } from '../ui/charts.js';
import { changeButton, clusterButton, clusterRights, requiring } from '../ui/dialogs.js';
import { LIST_QUERY, pagedTable } from '../ui/lists.js';
import { heading, link, note, section, soft, toolbar } from '../ui/widgets.js';
import { fence, restartSafety, unfence, unregister } from '../actions/cluster.js';
import { brokerTable, nodeHistory } from './cluster.js';
import { configsTab } from './configs.js';

function buttons(id, broker, sample) {
  const planButton = (text, open, style) => requiring('ALTER', clusterRights(),
    changeButton(text, async () => (await import('./balance.js'))[open](id), style));
  const isAlive = broker.state === 'alive';
  return h('div.row',
    sample?.is_held ? clusterButton('Unfence', unfence(id)) : isAlive && clusterButton('Fence', fence(id)),
    isAlive && (broker.is_cordoned || !broker.keeps) && planButton('Recommission', 'openAdd'),
    (!broker.is_cordoned || broker.keeps > 0) && planButton('Decommission', 'openRetire', 'danger'),
    clusterButton('Unregister', unregister(id)));
}

export function brokerPage(view, id, tab) {
  const own = items => items.filter(item => String(item.node ?? item.id) === id);
  const sampled = render => view.panel(overview, render, { events: ['sample'] });
  const tabs = h('div', view.tabs(url`#/cluster/${id}`, tab, {
    Status: () => [
      section('If this node stops', view.panel(() => get(url`/v1/brokers/${id}/safe-to-restart`), restartSafety)),
      historySection(view, '/v1/history', nodes => nodeHistory(own(nodes))),
    ],
    Configs: () => configsTab(view, 'broker', id),
    Connections: () => [
      toolbar(view.filter('Filter connections')),
      view.panel(() => get('/v1/connections'), nodes => {
        const [node = { error: `Node ${id} is not a running broker, so its connections are unknown.` }] = own(nodes);
        return node.error ? note('warn', node.error) : connections(view, node.connections);
      }, { watch: LIST_QUERY }),
    ],
  }));

  function summary(now) {
    const brokers = own(now.brokers), isVoter = own(now.quorum?.voters ?? []).length > 0;
    tabs.hidden = !brokers.length && !isVoter;
    if (brokers.length) return brokerTable(now, brokers);
    return isVoter ? note('', `Node ${id} is a voter of the quorum, and no broker.`)
      : note('warn', `No broker ${id} is registered. `, link('#/cluster', 'Show all brokers'));
  }
  return [
    heading(`Broker ${id}`, link('#/cluster', 'Cluster'),
      sampled(now => own(now.brokers).map(broker => buttons(id, broker, own(now.nodes)[0])))),
    sampled(summary), tabs,
  ];
}

const addressOf = ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`;
const softwareOf = row => `${row.software} ${row.software_version}`;
const textOf = row => [row.client_id, row.principal, addressOf(row), row.listener, softwareOf(row)].join(' ');

const connections = (view, rows) => pagedTable(view, 'Connections', [
  ['Client id', row => row.client_id || soft('No id'), 'wrap'], ['Principal', row => row.principal, 'wrap'],
  ['Address', addressOf, 'wide'], ['Listener', row => row.listener, 'extra'], ['Software', softwareOf, 'wide'],
  ['Requests', row => exact(row.requests), 'num'], ['Received', row => bytes(row.bytes_in), 'num.extra'],
  ['Idle', row => duration(row.idle_ms), 'num.wide'],
], rows.filter(row => view.matches(textOf(row))), 'No connections.', addressOf);
