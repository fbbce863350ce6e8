// Describes metadata records in sentences.
import { get } from './api.js';
import { exact, firstOf } from './format.js';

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

const resourceOf = data => `${RESOURCES[data.resourceType] ?? 'Resource'} ${data.resourceName || 'default'}`;

const PHASES = { Copying: 'is a read-only copy', Held: 'is compared with its source', Stopped: 'is no longer copied',
  Aborting: 'is failing over', Writable: 'is writable' };

// Mirrors, restores and the balancer store their state as configs. These give the words for each kind of key.
const MIRROR_KEYS = {
  file: ([node], isSet) => `The controller ${isSet ? 'noted' : 'forgot'} the settings in the file of ${
    node === 'controller' ? 'the active controller' : `broker ${node}`}`,
  logout: (_, isSet) => isSet ? 'A session of the console was logged out' : 'The note of an old logout was removed',
  definition: ([name], isSet) => `Mirror ${name} was ${isSet ? 'created or changed' : 'deleted'}`,
  login: ([name], isSet) => `Mirror ${name}: its credentials were ${isSet ? 'stored' : 'removed'}`,
  note: ([name, kind], isSet) => `Mirror ${name}: a note (${kind}) was ${isSet ? 'stored' : 'removed'}`,
  topic: ([id], _, copy) => !copy ? `Topic ${nameOf(id)} belongs to no mirror or restore any more`
    : `${copy.mirror ? `Mirror ${copy.mirror}` : 'Restore'}: topic ${nameOf(id)} ${PHASES[copy.phase]}`,
  shift: ([id], isSet) => `Topic ${nameOf(id)}: its range of producer ids was ${isSet ? 'stored' : 'removed'}`,
  partition: ([id, index], isSet) =>
    `${nameOf(id)}-${index}: the state of its copy was ${isSet ? 'stored' : 'removed'}`,
};
const RUN_KEYS = {
  head: fields => `its progress${fields.at(-1) && ` (${fields.at(-1)})`}`,
  move: ([topic, index, from, to]) => `the move of ${topic}-${index} from ${from} to ${to}`,
  set: () => 'a throttle', was: () => 'an earlier throttle', stop: () => 'a request to stop',
  cordon: ([id]) => `the decommissioning of broker ${id}`,
};

/** Returns the kind and the fields of such a key, or nothing. */
const keyOf = (data, prefix, separator) => data.resourceName === '' && data.name?.startsWith(prefix)
  ? data.name.slice(prefix.length).split(separator) : [];
const mirrorKey = data => keyOf(data, 'kraftsharp.mirror.state.', /(?<=^\w+)\.|\//);
const runKey = data => keyOf(data, 'kraftsharp.balance.run|', '|');
const topicIdOf = data => /^(topic|shift|partition)$/.test(mirrorKey(data)[0]) ? mirrorKey(data)[1] : data.topicId;

function configSentence(data, copy) {
  const isSet = data.value !== null, [kind, ...names] = mirrorKey(data), [fact, ...fields] = runKey(data);
  if (Object.hasOwn(MIRROR_KEYS, kind)) return MIRROR_KEYS[kind](names, isSet, copy);
  if (Object.hasOwn(RUN_KEYS, fact)) return `The balancer ${isSet ? 'noted' : 'cleared'} ${RUN_KEYS[fact](fields)}`;
  return `${resourceOf(data)}: ${data.name} ${isSet ? `= ${data.value}` : 'was reset to its default'}`;
}

const SENTENCES = {
  Election: data => `Node ${data.node} ${data.what}`,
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
  ConfigRecord: configSentence,
  RegisterBrokerRecord: data => `Broker ${data.brokerId} registered, and is fenced until it has caught up`,
  UnregisterBrokerRecord: data => `Broker ${data.brokerId} was unregistered`,
  BrokerRegistrationChangeRecord: data => `Broker ${data.brokerId} ${stateOf(data) || 'reported its log directories'}`,
  FeatureLevelRecord: data => `Feature ${data.name} is at level ${data.featureLevel}`,
  ProducerIdsRecord: data => `Broker ${data.brokerId} received producer ids below ${exact(data.nextProducerId)}`,
  UserScramCredentialRecord: data => `The password of user ${data.name} was set`,
  AccessControlEntryRecord: data => `An ACL for ${data.principal} on ${data.resourceName} was created`,
};

/** Returns undefined for a type without a sentence. */
export const sentence = ({ type, data, copy }) => SENTENCES[type]?.(data, copy);

/** Loads metadata records, and the topic names that their sentences need. */
export async function loadRecords(query) {
  const records = await get(`/v1/metadata/records?${query}`);
  for (const { type, data } of records) if (type === 'TopicRecord') setTopicName(data.topicId, data.name);
  const unknown = records.map(({ data }) => topicIdOf(data)).filter(id => id && !topicNames.has(id));
  if (unknown.length) {
    const topics = await get('/v1/topics');
    for (const id of unknown) setTopicName(id, null);
    for (const topic of topics) setTopicName(topic.id, topic.name);
  }
  return records;
}

/** Loads the changes of the active controller in the form of records. The nodes keep them as events. */
export const loadElections = async () => (await get('/v1/activity/events?kind=controller')).events
  .map(({ time_ms, node, what }) => ({ type: 'Election', timestamp_ms: time_ms, data: { node, what } }));

const named = (records, textOf) => firstOf([...new Set(records.map(({ data }) => textOf(data)))], 3);
const inPhase = phase => (_, { copy }) => copy?.phase === phase;

// The configs of a new topic are a part of its creation.
const isConfigChange = (data, { created }) => !mirrorKey(data).length && !runKey(data).length
  && !(RESOURCES[data.resourceType] === 'Topic' && created.has(data.resourceName));

// Type, tone, condition, and the text for several records of one commit: the words after their number, or a function.
const EVENTS = [
  ['Election', 'warn', Boolean],
  ['BrokerRegistrationChangeRecord', 'good', data => data.fenced === -1],
  ['BrokerRegistrationChangeRecord', 'bad', data => data.fenced !== -1 && stateOf(data)],
  ['PartitionChangeRecord', 'bad', data => data.leader === -1, 'partitions have no leader'],
  ['PartitionChangeRecord', 'warn', data => data.leader >= 0, 'partitions have a new leader'],
  ['TopicRecord', '', Boolean, 'topics were created'],
  ['RemoveTopicRecord', '', Boolean, 'topics were deleted'],
  ['ConfigRecord', '', data => mirrorKey(data)[0] === 'definition'],
  ['ConfigRecord', '', inPhase('Copying'), 'topics are read-only copies'],
  ['ConfigRecord', 'bad', inPhase('Stopped'), 'topics are no longer copied'],
  ['ConfigRecord', 'good', inPhase('Writable'), 'copied topics are writable'],
  ['ConfigRecord', '', isConfigChange,
    records => `${named(records, resourceOf)}: ${named(records, data => data.name)} changed`],
];

export async function loadEvents() {
  const query = `limit=2000&type=${EVENTS.map(([type]) => type)}`;
  const records = (await Promise.all([loadRecords(query), loadElections()])).flat();
  return [...Map.groupBy(records, record => record.timestamp_ms)].flatMap(([ms, commit]) => {
    const created = new Set(commit.filter(({ type }) => type === 'TopicRecord').map(({ data }) => data.name));
    return EVENTS.flatMap(([type, tone, matches, summary]) => {
      const found = commit.filter(record => record.type === type && matches(record.data, { ...record, created }));
      const together = () => typeof summary === 'string' ? `${found.length} ${summary}` : summary(found);
      return (summary && found.length > 1 ? [together()] : found.map(sentence)).map(text => ({ ms, tone, text }));
    });
  });
}
