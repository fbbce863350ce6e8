// The list of topics, as a table or as a map of partitions.
import { h } from '../lib/dom.js';
import { get, url } from '../lib/api.js';
import { byteRate, bytes, count, exact, plural, rate } from '../lib/format.js';
import { actionButton, anyTopicRights, requiring } from '../ui/dialogs.js';
import { LIST_QUERY, loadPage, noRows, pager, sortedTable } from '../ui/lists.js';
import { colour, heading, hint, link, pill, table, toolbar, topicLine, topicLink } from '../ui/widgets.js';
import { createTopic } from '../actions/topics.js';
import { replicaDot } from './partition.js';

const MAP_TOPICS = 12, MAP_PARTITIONS = 60;
const NO_TOPICS = 'No topics yet. Create one to produce the first record.';

export const topicState = topic => topic.offline ? pill(`${topic.offline} offline`, 'bad')
  : topic.under_min_isr ? pill(`${topic.under_min_isr} under min ISR`, 'bad')
    : topic.damaged ? pill(`${topic.damaged} corrupt`, 'bad')
      : topic.under_replicated > 0 && pill(`${topic.under_replicated} under-replicated`, 'warn');
// Only leaders report these figures, so with an offline partition their sums are too small.
const ofAllPartitions = text => topic => !topic.offline ? text(topic)
  : h('span.term', { title: `There is no leader for ${plural(topic.offline, 'partition')}.` }, 'Unknown');
export const recordCount = ofAllPartitions(topic => exact(topic.records));
export const topicSize = ofAllPartitions(topic => bytes(topic.size_bytes));
export const copyState = topic => topic?.read_only && pill(topic.mirror ? 'Read-only copy' : 'Restoring', 'accent');
const pills = topic => [topic.is_internal && pill('Internal'), copyState(topic), topicState(topic)];
const title = topic => [topicLink(topic.name), ' ', pills(topic)];
const total = ({ query }, page) => h('p.status.soft', { role: 'status' },
  plural(page.total, `${query.filter ? 'matching ' : ''}${query.show === 'unhealthy' ? 'unhealthy ' : ''}topic`));

export function topicsPage(view) {
  async function load() {
    const { show, layout } = view.query, query = { internal: !!show, unhealthy: show === 'unhealthy' };
    if (layout !== 'map') return loadPage(view, 'topics', query);
    const page = await loadPage(view, 'topics', query, MAP_TOPICS);
    await Promise.all(page.items.map(async topic => {
      topic.cells = await get(url`/v1/topics/${topic.name}/partitions?count=${MAP_PARTITIONS}`, view.signal);
    }));
    return { ...page, isMap: true };
  }
  return [
    heading('Topics', null,
      requiring('CREATE', anyTopicRights(), actionButton('Create topic', createTopic(), 'primary'))),
    hint('A topic is a named stream of records, split into partitions. Its lag is that of its slowest group.'),
    hint('Each word of the filter must occur in the name, and * stands for any text.'),
    toolbar(view.filter('Filter topics'),
      view.select('Show', 'show', [['', 'User topics'], ['all', 'With internal topics'], ['unhealthy', 'Unhealthy']]),
      view.select('Layout', 'layout', [['', 'Table'], ['map', 'Partition map']])),
    view.panel(load, page => [total(view, page), page.isMap ? map(view, page) : sortedTable(view, 'Topics', [
      ['Name', topic => h('div', topicLine(topic.name, page.items), pills(topic)), 'line', 'name'],
      ['Partitions', topic => exact(topic.partitions), 'num.wide', 'partitions'],
      ['Replicas', topic => topic.replication_factor, 'num.extra'],
      ['Retention', topic => topic.retention ?? '–', 'clip.extra'],
      ['Records', recordCount, 'num.wide', 'records'],
      ['Size', topicSize, 'num', 'size'],
      page.items.some(topic => topic.is_tiered) && ['Remote', topic => bytes(topic.remote_bytes), 'num.wide'],
      ['Rate', topic => rate(topic.records_in), 'num', 'rate'],
      ['In', topic => byteRate(topic.bytes_in), 'num.spare'], ['Out', topic => byteRate(topic.bytes_out), 'num.spare'],
      ['Groups', topic => exact(topic.groups), 'num.spare'],
      ['Lag', topic => exact(topic.full_lag), 'num', 'full_lag'],
    ], page, NO_TOPICS)], { every: 2000, watch: [...LIST_QUERY, 'layout'] }),
  ];
}

function map(view, page) {
  const onkeydown = ({ key, target }) =>
    ({ ArrowLeft: target.previousElementSibling, ArrowRight: target.nextElementSibling })[key]?.focus();
  const cells = topic => h('div.cells', { onkeydown }, topic.cells.map(state => cell(topic.name, state)),
    topic.partitions > MAP_PARTITIONS
      && link(url`#/topics/${topic.name}/partitions`, `All ${exact(topic.partitions)}`));
  return !page.total ? noRows(view, NO_TOPICS) : [
    table('Partition map', [['Name', title, 'wrap'], ['Partitions', cells, 'grow']], page.items),
    h('p.caption', 'A cell has the colour of its leader, the number of records, and a dot for each replica. '
      + 'A hollow dot is out of sync.'),
    pager(view, page.total, MAP_TOPICS),
  ];
}

const cell = (topic, state) => h(`a.cell.${state.leader === null ? 'offline' : colour(state.leader)}`, {
  href: url`#/topics/${topic}/partitions/${state.partition}`,
  tabindex: state.partition > 0 && -1,
  title: `${topic}-${state.partition}: leader ${state.leader ?? 'none'}, in sync ${state.isr} of ${state.replicas}`,
}, h('b', state.partition),
count(state.high_watermark && Number(state.high_watermark) - Number(state.log_start_offset)),
h('span', state.replicas.map(id => replicaDot(state, id))));
