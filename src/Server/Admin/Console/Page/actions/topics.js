// Actions on topics and their dead letters.
import { call, emit, url, withQuery } from '../lib/api.js';
import { exact, plural } from '../lib/format.js';
import { live } from '../lib/live.js';
import { field, lines, pair } from '../ui/forms.js';
import { note, table } from '../ui/widgets.js';

const REPLAY_BATCH = 100;
const configsOf = text => lines(text).map(pair).map(([name, value]) => ({ name, value: value.trim() }));

export const createTopic = () => ({
  title: 'Create a topic',
  fields: [
    field('name', 'Name'),
    field('partitions', 'Partitions', { type: 'integer', value: 3, half: true }),
    field('factor', 'Replication factor', { type: 'integer', value: Math.min(3, live.brokerCount), half: true }),
    field('configs', 'Configs, one per line',
      { rows: 3, optional: true, placeholder: 'cleanup.policy=compact,delete' }),
  ],
  request: ({ name, partitions, factor, configs }) => ['POST', url`~/topics`,
    { topic_name: name, partitions_count: partitions, replication_factor: factor, configs: configsOf(configs) }],
  command: ({ name, partitions, factor, configs }) => ['topics', 'create', name, '--partitions', partitions,
    '--replication-factor', factor, ...configsOf(configs).map(item => ['--config', `${item.name}=${item.value}`])],
  done: (_, { name }) => {
    location.hash = url`#/topics/${name}`;
    return `Created topic ${name}.`;
  },
});

export const growTopic = topic => ({
  title: `Add partitions to ${topic}`,
  about: 'Existing keys can map to other partitions afterwards. Partitions cannot be removed.',
  fields: [field('total', 'New number of partitions', { type: 'integer' })],
  request: ({ total }) => ['PATCH', url`~/topics/${topic}`, { partitions_count: total }],
  command: ({ total }) => ['topics', 'alter', topic, '--partitions', total],
  preview: (now, { total }) => note('', `The topic grows from ${now.partitions_count} to ${total} partitions.`),
  done: (_, { total }) => `${topic} has ${total} partitions.`,
});

export const emptyTopic = topic => ({
  title: `Empty ${topic}`,
  about: 'The topic, its configs and the offsets of groups remain.',
  danger: true,
  confirm: topic,
  request: () => ['DELETE', url`/v1/topics/${topic}/records`],
  preview: ({ records }) => note('warn', `This permanently deletes ${plural(records, 'record')}.`),
  done: ({ records }) => {
    emit('records');
    return `Deleted ${plural(records, 'record')}.`;
  },
});

export const deleteTopic = topic => ({
  title: `Delete ${topic}`,
  danger: true,
  confirm: topic,
  request: () => ['DELETE', url`~/topics/${topic}`],
  command: () => ['topics', 'delete', topic],
  preview: () => note('warn', 'This permanently deletes the topic and all its records.'),
  done: () => {
    location.hash = '#/topics';
    return `Deleted topic ${topic}.`;
  },
});

/** Returns the reason of a dead letter, or undefined for another record. Retry topics are consumed automatically. */
export function deadLetterReason(topic, record) {
  const header = suffix => record.headers.find(({ name }) => name === `__dlq.errors.${suffix}`);
  return header('topic') && !/\.retry-\d+$/.test(topic) ? header('message')?.value?.text || 'Unknown' : undefined;
}

/** Replays one record, or all that were not replayed before. */
export function replay(topic, record) {
  const request = ({ to }, max = REPLAY_BATCH) => ['POST', withQuery(url`/v1/topics/${topic}/dead-letters:replay`,
    { to, partition: record?.partition, offset: record?.offset, max_records: max })];
  return {
    title: `Replay ${record ? 'a dead letter' : 'dead letters'} of ${topic}`,
    about: 'Every group that reads the target topic receives the records again.',
    fields: [field('to', 'Target topic', { optional: true, placeholder: 'The original topic and partition' })],
    request,
    preview: ({ letters, replayed, remaining }) => {
      if (!letters.length && !remaining) throw new Error('All dead letters were replayed already.');
      const more = remaining && !record ? `, and up to ${exact(remaining)} more` : '';
      return [note('', `This replays ${plural(replayed, 'record')}${more}.`), table('Dead letters', [
        ['Partition', row => row.partition, 'num'], ['Offset', row => row.offset, 'num'],
        ['Reason', row => row.reason, 'grow'], ['Target', row => row.to ?? `Skipped: ${row.error}`],
      ], letters)];
    },
    run: async (values, signal, show) => {
      const total = await call(...request(values));
      // Records that fail again return to this topic, so the first count bounds the loop.
      for (let left = record ? 0 : total.remaining; left > 0 && !signal.aborted;) {
        show(note('', `Replayed ${exact(total.replayed)}, ${exact(left)} left…`));
        const batch = await call(...request(values, Math.min(left, REPLAY_BATCH)));
        total.replayed += batch.replayed;
        total.skipped += batch.skipped;
        left = Math.min(left - REPLAY_BATCH, batch.remaining);
      }
      return total;
    },
    done: ({ replayed, skipped }) => `Replayed ${plural(replayed, 'record')}, skipped ${exact(skipped)}.`,
  };
}
