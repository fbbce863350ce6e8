// Describes metadata records in sentences.
import { get } from './api.js';
import { exact } from './format.js';

const NO_CHANGE = -2;
const RESOURCES = { 2: 'Topic', 4: 'Broker', 8: 'Logger of broker', 16: 'Client metrics', 32: 'Group' };
const topicNames = new Map();

export const changesLeader = data => (data.leader ?? NO_CHANGE) !== NO_CHANGE;
export const setTopicName = (id, name) => topicNames.set(id, name);
const nameOf = id => topicNames.get(id) ?? `(id ${id})`;
const partitionOf = data => `${nameOf(data.topicId)}-${data.partitionId}`;
const ids = list => list.join(', ') || 'none';
const stateOf = data => data.fenced === 1 ? 'is fenced and leads no partition'
  : data.fenced === -1 ? 'is unfenced and serves clients' : data.inControlledShutdown === 1 && 'is shutting down';

const SENTENCES = {
  NoOpRecord: () => 'Heartbeat of the controller',
  TopicRecord: data => `Topic ${data.name} was created`,
  RemoveTopicRecord: data => `Topic ${nameOf(data.topicId)} was deleted`,
  PartitionRecord: data =>
    `${partitionOf(data)} was created: broker ${data.leader} leads; replicas ${ids(data.replicas)}`,
  PartitionChangeRecord: data => `${partitionOf(data)}: ${[
    changesLeader(data) && (data.leader < 0 ? 'no leader' : `broker ${data.leader} leads`),
    data.isr && `in sync ${ids(data.isr)}`,
    data.eligibleLeaderReplicas?.length && `eligible ${ids(data.eligibleLeaderReplicas)}`,
    data.addingReplicas?.length && `adding ${ids(data.addingReplicas)}`,
    data.replicas && `replicas ${ids(data.replicas)}`,
  ].filter(Boolean).join('; ') || 'metadata changed'}`,
  ConfigRecord: data => `${RESOURCES[data.resourceType] ?? 'Resource'} ${data.resourceName || 'default'}: ${
    data.name} ${data.value === null ? 'was reset to its default' : `= ${data.value}`}`,
  RegisterBrokerRecord: data => `Broker ${data.brokerId} registered, and is fenced until it has caught up`,
  UnregisterBrokerRecord: data => `Broker ${data.brokerId} was unregistered`,
  BrokerRegistrationChangeRecord: data => `Broker ${data.brokerId} ${stateOf(data) || 'reported its log directories'}`,
  FeatureLevelRecord: data => `Feature ${data.name} is at level ${data.featureLevel}`,
  ProducerIdsRecord: data => `Broker ${data.brokerId} received producer ids below ${exact(data.nextProducerId)}`,
  UserScramCredentialRecord: data => `The password of user ${data.name} was set`,
  AccessControlEntryRecord: data => `An ACL for ${data.principal} on ${data.resourceName} was created`,
};

/** Returns undefined for a type without a sentence. */
export const sentence = ({ type, data }) => SENTENCES[type]?.(data);

/** Loads metadata records, and the topic names that their sentences need. */
export async function loadRecords(query) {
  const records = await get(`/v1/metadata/records?${query}`);
  for (const { type, data } of records) if (type === 'TopicRecord') setTopicName(data.topicId, data.name);
  const unknown = records.map(({ data }) => data.topicId).filter(id => id && !topicNames.has(id));
  if (unknown.length) {
    const topics = await get('/v1/topics');
    for (const id of unknown) setTopicName(id, null);
    for (const topic of topics) setTopicName(topic.id, topic.name);
  }
  return records;
}

// Type, tone, condition, and the text for several records of one commit.
const EVENTS = [
  ['BrokerRegistrationChangeRecord', 'good', data => data.fenced === -1],
  ['BrokerRegistrationChangeRecord', 'bad', data => data.fenced !== -1 && stateOf(data)],
  ['PartitionChangeRecord', 'bad', data => data.leader === -1, 'partitions have no leader'],
  ['PartitionChangeRecord', 'warn', data => data.leader >= 0, 'partitions have a new leader'],
  ['TopicRecord', '', Boolean, 'topics were created'],
  ['RemoveTopicRecord', '', Boolean, 'topics were deleted'],
  ['ConfigRecord', '', data => !/^kraftsharp\.(balance\.run\||mirror\.state\.)/.test(data.name), 'configs changed'],
];

export async function loadEvents() {
  const records = await loadRecords(`limit=2000&type=${EVENTS.map(([type]) => type)}`);
  return [...Map.groupBy(records, record => record.timestamp_ms)].flatMap(([ms, commit]) =>
    EVENTS.flatMap(([type, tone, matches, summary]) => {
      const found = commit.filter(record => record.type === type && matches(record.data));
      return (summary && found.length > 1 ? [`${found.length} ${summary}`] : found.map(sentence))
        .map(text => ({ ms, tone, text }));
    }));
}
