// Actions on partitions, brokers and the quorum.
import { h } from '../lib/dom.js';
import { get, session, url, withQuery } from '../lib/api.js';
import { firstOf, partitionName, plural } from '../lib/format.js';
import { field, integer, list } from '../ui/forms.js';
import { note, soft } from '../ui/widgets.js';

const accepted = () => note('good', 'The dry run succeeded.');
const failures = rows => [...Map.groupBy(rows.filter(row => row.error), row => row.message ?? row.error)]
  .map(([reason, failed]) => `${firstOf(failed.map(partitionName), 3)}: ${reason}`).join('\n');

function previewPartitions(rows) {
  const changes = rows.filter(row => !row.error).map(partitionName);
  if (!changes.length) throw new Error(failures(rows) || 'No partition needs this change.');
  return [note('', `This changes ${firstOf(changes, 10)}.`), failures(rows) && note('warn', failures(rows))];
}

function partitionsDone(rows) {
  if (failures(rows)) throw new Error(failures(rows));
  return `Changed ${plural(rows.length, 'partition')}.`;
}

/** Joins the details of the form "subject: sentence" that have the same sentence. */
const mergeDetails = details => [...Map.groupBy(details, line => line.replace(/^\S+(?=: )/, ''))]
  .map(([sentence, same]) => same.slice(0, 2).map(line => line.slice(0, -sentence.length)).join(', ')
    + (same.length > 2 ? ' and others' : '') + sentence);

export const reasonText = ({ message, examples, details }) => [message,
  details ? mergeDetails(details).map(line => h('div', soft(line)))
    : soft(examples.length > 0 && ': ', examples.slice(0, 3).join(', '), examples.length > 3 && ', …')];

export const healthReasons = health =>
  health.reasons.map(reason => note(reason.status === 'Red' ? 'bad' : 'warn', reasonText(reason)));

export const restartSafety = health => health.status === 'Green'
  ? note('good', 'Safe to stop: all partitions and the quorum stay available without this node.')
  : healthReasons(health);

/** `target` is { topic, partition }, or undefined for all partitions. */
export const elect = (type, target) => ({
  title: `Elect ${target ? `the ${type} leader of ${partitionName(target)}` : 'preferred leaders'}`,
  about: type === 'unclean' ? 'An out-of-sync replica becomes the leader. Acknowledged records can be lost.'
    : 'Leadership returns to the first replica, which balances the load after a restart.',
  danger: type === 'unclean',
  request: () => ['POST', '/v1/elections', { type, partitions: target && [target] }],
  command: () => ['partitions', 'elect', type === 'unclean' ? '--unclean' : [],
    target && `${target.topic}:${target.partition}`],
  preview: previewPartitions,
  done: partitionsDone,
});

export const reassign = (target, replicas) => ({
  title: `Reassign ${partitionName(target)}`,
  about: 'The partition stays available while new replicas copy its log.',
  fields: [field('brokers', 'Brokers, preferred leader first', { value: replicas.join(', ') })],
  request: ({ brokers }) => ['POST', '/v1/reassignments',
    { moves: [{ ...target, current: replicas, replicas: list(brokers).map(id => integer('A broker id', id)) }] }],
  preview: previewPartitions,
  done: partitionsDone,
});

export const cancelReassignment = ({ topic, partition, replicas: current }) => ({
  title: `Revert the reassignment of ${topic}-${partition}`,
  request: () => ['POST', '/v1/reassignments', { moves: [{ topic, partition, current, replicas: null }] }],
  command: () => ['partitions', 'cancel', `${topic}:${partition}`],
  preview: previewPartitions,
  done: partitionsDone,
});

export const throttle = {
  title: 'Throttle reassignments',
  about: 'Limits the traffic of each broker for the current reassignments.',
  fields: [field('rate', 'Bytes per second',
    { unit: 'leader.replication.throttled.rate', optional: true, placeholder: 'No limit, or 50 MB' })],
  request: ({ rate }) => rate === undefined ? ['DELETE', '/v1/reassignments/throttle']
    : ['PUT', '/v1/reassignments/throttle', { bytes_per_second: integer('The rate', rate) }],
  preview: accepted,
  done: () => 'Changed the throttle.',
};

export const fence = id => ({
  title: `Fence broker ${id}`,
  about: 'It keeps replicating, but leads no partition until it is unfenced or restarted.',
  danger: true,
  fields: [field('force', 'Fence even if partitions become unavailable (force=true)', { type: 'checkbox' })],
  request: ({ force }) => ['POST', withQuery(url`/v1/brokers/${id}:fence`, { force })],
  preview: restartSafety,
  done: () => `Fenced broker ${id}.`,
});

export const unfence = id => ({
  title: `Unfence broker ${id}`,
  request: () => ['POST', url`/v1/brokers/${id}:unfence`],
  preview: accepted,
  done: () => `Unfenced broker ${id}.`,
});

export const unregister = id => ({
  title: `Unregister broker ${id}`,
  about: 'Removes a broker that will not return.',
  danger: true,
  request: () => ['DELETE', url`/v1/brokers/${id}`],
  command: () => ['cluster', 'unregister', id],
  preview: () => note('', 'The broker leaves the list of brokers. If it starts again, it registers again.'),
  done: () => `Unregistered broker ${id}.`,
});

/** Returns the name of the listener that the voters use, or undefined if the user may not read this node's configs. */
export const controllerListener = () => get(url`~/brokers/${session.node}/configs/controller.listener.names`)
  .then(({ value }) => list(value)[0], () => undefined);

/** Says what a number of voters means for the availability. */
function tolerance(voters) {
  const spare = Math.ceil(voters / 2) - 1;
  return note(spare ? '' : 'warn', `The quorum then has ${plural(voters, 'voter')}, and ${
    spare ? `survives the failure of ${spare}` : 'stops if one fails'}.`);
}

/** `known` has the values for the fields, as far as the cluster knows them. */
export const addVoter = known => ({
  submit: 'Add voter',
  title: 'Add a voter',
  about: 'A running controller joins a dynamic quorum (KIP-853).',
  fields: [
    field('id', 'Node id', { type: 'integer', half: true }), field('directory', 'Directory id', { half: true }),
    field('host', 'Host', { half: true }), field('port', 'Port', { type: 'integer', half: true }),
    field('name', 'Listener name'),
  ].map(item => ({ ...item, value: known[item.name] })),
  request: ({ id, directory, ...endpoint }) =>
    ['POST', '/v1/quorum/voters', { voter_id: id, directory_id: directory, endpoints: [endpoint] }],
  command: ({ id, directory, name, host, port }) =>
    ['quorum', 'add-voter', id, '--directory-id', directory, '--listener', `${name}=${host}:${port}`],
  preview: () => get('/v1/quorum').then(({ voters }) => tolerance(voters.length + 1)),
  done: (_, { id }) => `Added voter ${id}.`,
});

export const removeVoter = id => ({
  title: `Remove voter ${id}`,
  about: 'The controller leaves a dynamic quorum (KIP-853).',
  danger: true,
  request: () => ['DELETE', url`/v1/quorum/voters/${id}`],
  command: () => ['quorum', 'remove-voter', id],
  preview: () => get('/v1/quorum').then(({ voters, leader }) => [tolerance(voters.length - 1),
    leader === id && note('', `Node ${id} is the active controller, so the other voters elect a new one.`)]),
  done: () => `Removed voter ${id}.`,
});
