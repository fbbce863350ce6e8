import { h } from '../lib/dom.js';
import { get, url } from '../lib/api.js';
import { bytes, duration, exact } from '../lib/format.js';
import { overview } from '../lib/live.js';
import { historySection } from '../ui/charts.js';
import { changeButton, clusterButton, clusterRights, requiring } from '../ui/dialogs.js';
import { LIST_QUERY, pagedTable } from '../ui/lists.js';
import { heading, link, note, section, toolbar } from '../ui/widgets.js';
import { fence, restartSafety, unfence, unregister } from '../actions/cluster.js';
import { brokerTable, nodeHistory } from './cluster.js';
import { configsTab } from './configs.js';

export function brokerPage(view, id, tab) {
  const own = items => items.filter(item => String(item.node ?? item.id) === id);
  const sampled = render => view.panel(overview, render, { events: ['sample'] });
  return [
    heading(`Broker ${id}`, link('#/cluster', 'Cluster'), sampled(now => h('div.row',
      own(now.nodes)[0]?.is_held ? clusterButton('Unfence', unfence(id)) : clusterButton('Fence', fence(id)),
      own(now.brokers).some(broker => broker.state === 'alive' && (broker.is_cordoned || !broker.keeps))
        && requiring('ALTER', clusterRights(),
          changeButton('Recommission', async () => (await import('./balance.js')).openAdd(id))),
      own(now.brokers).some(broker => !broker.is_cordoned || broker.keeps)
        && requiring('ALTER', clusterRights(),
          changeButton('Decommission', async () => (await import('./balance.js')).openRetire(id), 'danger')),
      clusterButton('Unregister', unregister(id))))),
    sampled(now => brokerTable(now, own(now.brokers))),
    view.tabs(url`#/cluster/${id}`, tab, {
      Status: () => [
        section('If this node stops',
          view.panel(() => get(url`/v1/brokers/${id}/safe-to-restart`), restartSafety, { every: 3000 })),
        historySection(view, '/v1/history', nodes => nodeHistory(own(nodes))),
      ],
      Configs: () => configsTab(view, 'broker', id),
      Connections: () => [
        toolbar(view.filter('Filter connections')),
        view.panel(() => get('/v1/connections'), nodes => own(nodes)[0]?.error ? note('warn', own(nodes)[0].error)
          : connections(view, own(nodes)[0]?.connections ?? []), { every: 3000, watch: LIST_QUERY }),
      ],
    }),
  ];
}

const connections = (view, rows) => pagedTable(view, 'Connections', [
  ['Client id', row => row.client_id, 'grow'], ['Principal', row => row.principal, 'wrap'],
  ['Address', row => `${row.host}:${row.port}`, 'wide'], ['Listener', row => row.listener, 'extra'],
  ['Software', row => `${row.software} ${row.software_version}`, 'wide'],
  ['Requests', row => exact(row.requests), 'num'], ['Received', row => bytes(row.bytes_in), 'num.extra'],
  ['Idle', row => duration(row.idle_ms), 'num.wide'],
], rows.filter(row => view.matches(`${row.client_id} ${row.principal} ${row.host} ${row.software}`)),
  'No connections.');
