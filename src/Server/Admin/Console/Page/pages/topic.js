// The page of one topic: its figures, actions and tabs.
import { fill, h } from '../lib/dom.js';
import { allows, get, session, url } from '../lib/api.js';
import { byteRate, bytes, exact, plural, rate } from '../lib/format.js';
import { setTopicName } from '../lib/sentences.js';
import { seriesSection } from '../ui/charts.js';
import { actionButton, changeButton, requiring, seenTopics } from '../ui/dialogs.js';
import { incomplete } from '../ui/lists.js';
import { figures, heading, hint, link, note, pill, toolbar } from '../ui/widgets.js';
import { deleteTopic, emptyTopic, growTopic } from '../actions/topics.js';
import { configsTab } from './configs.js';
import { groupList } from './groups.js';
import { recordLog } from './metadata.js';
import { partitionDetail, partitionsTab } from './partition.js';
import { copyState, recordCount, topicSize, topicState } from './topics.js';

// Keeps the figures on screen while another tab of the same topic loads.
let lastPage = null;

const produce = async name => (await import('../actions/produce.js')).produce(name);

function validationText({ mode, keys, values }) {
  const sides = [keys && 'key', values && 'value'].filter(Boolean).join(' or ');
  return {
    id: `Schema validation: this topic refuses a record whose ${sides} lacks a schema id of its subject.`,
    payload: `Schema validation: this topic refuses a record whose ${sides} does not match its schema.`,
    report: `Schema validation: this topic takes a record whose ${sides} does not match its schema, and reports it.`,
  }[mode];
}

function summary(page) {
  lastPage = page;
  const [topic] = page.items;
  return !topic ? note('warn', 'This topic does not exist, or you have no access to it. ',
    link('#/topics', 'Show all topics')) : [figures(
    ['Records', recordCount(topic), topic.retention?.replace(/^\d/, 'up to $&')],
    ['Size', topicSize(topic), !topic.offline
      && (topic.is_tiered ? `and ${bytes(topic.remote_bytes)} remote` : `${bytes(topic.disk_bytes)} total`)],
    ['Rate', rate(topic.records_in), byteRate(topic.bytes_in)],
    ['Lag', exact(topic.full_lag), plural(topic.groups, 'group')],
    ['Partitions', exact(topic.partitions)],
    ['Replicas', topic.replication_factor, topicState(topic) || pill('In sync', 'good')]), incomplete(page),
  topic.schema_validation && note('', h('p', validationText(topic.schema_validation))),
  topic.read_only && note('', h('p', topic.read_only, ' ',
    topic.mirror && allows('DESCRIBE') && link(url`#/mirrors/${topic.mirror}`, 'Open the mirror')))];
}

async function loadStory(topic) {
  const records = await get(url`/v1/topics/${topic}/story`);
  for (const { data } of records) if (data.topicId) setTopicName(data.topicId, topic);
  return records;
}

// A record from outside, or another partition, would corrupt an internal topic.
const buttons = (name, topic) => [
  topic?.is_internal ? pill('Internal') : copyState(topic) || [
    requiring('WRITE', topic, changeButton('Produce', () => produce(name), 'primary')),
    requiring('ALTER', topic, actionButton('Add partitions', growTopic(name))),
    requiring('DELETE', topic, actionButton('Empty', emptyTopic(name)))],
  requiring('DELETE', topic, actionButton('Delete', deleteTopic(name))),
];

function head(view, name, tabs) {
  const row = h('div.row'), render = page => {
    seenTopics.set(name, page.items[0]);
    view.isReadOnly = page.items[0]?.is_internal || !!page.items[0]?.read_only;
    fill(row, page.items.length > 0 && buttons(name, page.items[0]));
    tabs.hidden = !page.items.length;
    return summary(page);
  };
  return [heading(name, link('#/topics', 'Topics'), row),
    h('div.strip', view.panel(() => get(url`/v1/lists/topics?name=${name}`), render,
      { every: 2000, initial: lastPage?.items[0]?.name === name ? render(lastPage) : null }))];
}

export function topicPage(view, topic, tab, partition) {
  // The head comes first, because it tells the tabs whether the topic is read-only.
  const tabs = h('div'), top = head(view, topic, tabs);
  fill(tabs, topicTabs(view, topic, tab, partition));
  return [top, tabs];
}

const topicTabs = (view, topic, tab, partition) =>
  view.tabs(url`#/topics/${topic}`, tab, {
    Records: () => view.lazy(async () => {
      const { recordsTab } = await import('./records.js');
      return !view.signal.aborted && recordsTab(view, topic);
    }),
    Partitions: () => partition ? partitionDetail(view, topic, Number(partition)) : partitionsTab(view, topic),
    Groups: () => groupList(view, topic),
    Clients: () => [hint('The recent writers and readers of this topic, and the clients that it has refused.'),
      view.lazy(async () => (await import('./activity.js')).clientList(view, topic))],
    Configs: () => configsTab(view, 'topic', topic),
    Tiering: (session.has_tiering || tab === 'tiering')
      && (() => view.lazy(async () => (await import('./tiering.js')).tieringTab(view, topic))),
    Charts: () => seriesSection(view, url`/v1/topics/${topic}/history`, [['Records in', 'records_in', rate],
      ['Size', 'size_bytes', bytes], ['Bytes in', 'bytes_in', byteRate], ['Bytes out', 'bytes_out', byteRate]]),
    Events: () => [hint('Who has changed this topic, and whom it has refused.'),
      toolbar(view.filter('Filter the events')),
      view.lazy(async () => (await import('./activity.js')).eventList(view, { topic }))],
    Story: allows('DESCRIBE') && (() => [
      hint('The changes of settings, leaders and in-sync replicas that this node remembers, newest first.'),
      toolbar(view.filter('Filter the records')), recordLog(view, () => loadStory(topic)),
    ]),
  });
