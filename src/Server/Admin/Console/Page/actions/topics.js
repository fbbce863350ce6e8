// Actions on topics and their dead letters.
import { emit, get, url, withQuery } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { exact, plural } from '../lib/format.js';
import { openAction } from '../ui/dialogs.js';
import { field, lines, pair } from '../ui/forms.js';
import { note, table } from '../ui/widgets.js';

const REPLAY_BATCH = 100;
const COUNT_OR_DEFAULT = { type: 'integer', optional: true, placeholder: "The brokers' default", half: true };
const POLICIES = [['', "The brokers' default"], ['delete', 'Delete old records'],
  ['compact', 'Compact: keep the newest record of each key'], ['compact,delete', 'Compact, and delete old records']];
const RETENTION =
  [['retention.ms', 'Keep records for', '30d'], ['retention.bytes', 'Size limit per partition', '10 GB']];

function configsOf(values) {
  const chosen = Object.entries(values).filter(([name, value]) => name.includes('.') && value);
  const typed = lines(values.configs).map(pair), twice = typed.find(([name]) => values[name] && name.includes('.'));
  if (twice) throw new Error(`${twice[0]} is set twice: in its field and in the other settings.`);
  return [...chosen, ...typed].map(([name, value]) => ({ name, value: value.trim() }));
}

export const createTopic = () => ({
  title: 'Create a topic',
  fields: [
    field('name', 'Name'),
    field('partitions', 'Partitions', COUNT_OR_DEFAULT),
    field('factor', 'Replication factor', COUNT_OR_DEFAULT),
    field('cleanup.policy', 'Cleanup', { choices: POLICIES }),
    ...RETENTION.map(([unit, label, example]) => field(unit, label, { unit, optional: true, half: true,
      placeholder: `Default, or ${example}`, when: values => values['cleanup.policy'] !== 'compact' })),
    field('configs', 'Other settings, one per line', { rows: 2, optional: true, placeholder: 'max.message.bytes=4MB' }),
  ],
  request: ({ name, partitions, factor, ...rest }) => ['POST', url`~/topics`,
    { topic_name: name, partitions_count: partitions, replication_factor: factor, configs: configsOf(rest) }],
  command: ({ name, partitions, factor, ...rest }) => ['topics', 'create', name,
    partitions === undefined ? [] : ['--partitions', partitions],
    factor === undefined ? [] : ['--replication-factor', factor],
    ...configsOf(rest).map(item => ['--config', `${item.name}=${item.value}`])],
  done: (_, { name }) => {
    location.hash = url`#/topics/${name}`;
    return `Created topic ${name}.`;
  },
});

export const growTopic = topic => ({
  topic,
  title: `Add partitions to ${topic}`,
  fields: [field('total', 'New number of partitions', { type: 'integer' })],
  request: ({ total }) => ['PATCH', url`~/topics/${topic}`, { partitions_count: total }],
  command: ({ total }) => ['topics', 'alter', topic, '--partitions', total],
  preview: (now, { total }) => note('', `The topic grows from ${now.partitions_count} to ${total} partitions.`),
  done: (_, { total }) => `${topic} has ${total} partitions.`,
});

/** What the deletions of records share. They name the offsets of their dry run, so that newer records stay. */
const recordDeletion = topic => ({
  topic,
  danger: true,
  confirm: topic,
  preview: ({ records }) => records > 0 && note('warn', 'This cannot be undone.'),
  done: ({ records, kept }) => {
    emit('records');
    return `Deleted ${plural(records, 'record')}${kept ? `, and kept ${plural(kept, 'newer record')}` : ''}.`;
  },
});

export const emptyTopic = topic => ({
  ...recordDeletion(topic),
  title: `Empty ${topic}`,
  about: 'The topic, its settings and the offsets of groups remain. '
    + 'To delete the old records of one partition, open the tab Partitions.',
  request: (_, checked) =>
    ['DELETE', withQuery(url`/v1/topics/${topic}/records`, { start_offsets: checked?.start_offsets.join() })],
  command: () => ['topics', 'delete-records', topic, '--all'],
});

export const deleteRecords = (topic, partition) => ({
  ...recordDeletion(topic),
  title: `Delete records of ${topic}-${partition}`,
  fields: [
    field('which', 'Delete', { choices: [['offset', 'The records before an offset'],
      ['time', 'The records before a time'], ['all', 'All records of the partition']] }),
    field('offset', 'First offset to keep', { type: 'integer', when: ({ which }) => which === 'offset' }),
    field('time', 'Local time', { type: 'time', when: ({ which }) => which === 'time' }),
  ],
  request: ({ which, offset, time }, checked) =>
    ['DELETE', withQuery(url`/v1/topics/${topic}/partitions/${partition}/records`,
      checked ? { before_offset: checked.start_offsets[0] }
        : { before_offset: offset, before_ms: time, all: which === 'all' })],
  command: ({ which, offset, time }) => ['topics', 'delete-records', `${topic}:${partition}`,
    which === 'all' ? '--all' : [`--before-${which}`, offset ?? new Date(time).toISOString()]],
});

export const deleteTopic = topic => ({
  topic,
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

const headerOf = (record, suffix) => record?.headers.findLast(({ name }) => name === `__dlq.errors.${suffix}`);

/** Moves the type of an exception behind its message. */
const messageFirst = reason => reason?.replace(/^(?:\w+[.+])*(\w*(?:Exception|Error)): (.+)/s, '$2 ($1)');

/** Returns the reason of a dead letter, or undefined for another record. Retry topics are consumed automatically. */
export const deadLetterReason = (topic, record) => headerOf(record, 'topic') && !/\.retry-\d+$/.test(topic)
  ? messageFirst(headerOf(record, 'message')?.value?.text) || 'Unknown' : undefined;

/** Replays one record, or all that were not replayed before. Only the group that failed reads its first retry topic. */
export async function openReplay(topic, record) {
  const origin = ['topic', 'group'].map(suffix => headerOf(record, suffix)?.value?.text).join('.');
  const name = `${topic.endsWith('.dlq') ? topic.slice(0, -4) : origin}.retry-1`;
  const found = await get(url`/v1/lists/topics?name=${name}`, AbortSignal.timeout(5000)).catch(() => null);
  if (!document.querySelector('dialog[open] form')) openAction(replay(topic, record, found?.total > 0 && name));
}

function replay(topic, record, retryTopic) {
  const request = ({ readers, to }, max = REPLAY_BATCH) => ['POST',
    withQuery(url`/v1/topics/${topic}/dead-letters:replay`, { to: readers === 'group' ? retryTopic : to,
      partition: record?.partition, offset: record?.offset, max_records: max })];
  return {
    topic,
    title: `Replay ${record ? 'a dead letter' : 'dead letters'} of ${topic}`,
    submit: 'Replay',
    style: 'large.letters.cards',
    about: [record ? 'A single replay is not remembered: a later replay of all dead letters sends this one again.'
      : 'This includes the dead letters that were replayed one by one.',
    !retryTopic && 'No retry topic was found, so the records cannot be given to one group alone.']
      .filter(Boolean).join(' '),
    fields: [
      field('readers', 'Replay for', { choices: [
        ...retryTopic ? [['group', `Only this group, through ${retryTopic}`]] : [],
        ['all', 'All groups that read the original topic'], ['other', 'All groups that read another topic']] }),
      field('to', 'Target topic', { when: ({ readers }) => readers === 'other' }),
    ],
    request,
    preview: ({ letters, replayed, skipped, remaining }) => {
      if (!letters.length && !remaining) throw new Error('All dead letters were replayed already.');
      const more = remaining && !record ? `, and up to ${exact(remaining)} more` : '';
      const target = ({ to, warning, error }) =>
        error ? h('span.bad', `Skipped: ${error}`) : [to, warning && `. ${warning}`];
      return [
        note('', `This replays ${plural(replayed, 'record')}${more}.`),
        skipped > 0 && note('warn', `It skips ${plural(skipped, 'record')}.`,
          !record && ' A later replay of all dead letters leaves them out too, but each can be replayed on its own.'),
        table('Dead letters', [
          ['Partition', row => row.partition, 'num.partition'], ['Offset', row => row.offset, 'num.offset'],
          ['Reason', row => messageFirst(row.reason), 'grow'], ['Target', target, 'wrap'],
        ], letters),
      ];
    },
    run: async (values, signal, show, send) => {
      const { result: total } = await send(request(values));
      // Records that fail again return to this topic, so the first count bounds the loop.
      let left = record ? 0 : total.remaining;
      while (left > 0 && !signal.aborted) {
        show(note('', `Replayed ${exact(total.replayed)}, ${exact(left)} left…`));
        const { result: batch } = await send(request(values, Math.min(left, REPLAY_BATCH))).catch(error => {
          error.message = `Replayed ${plural(total.replayed, 'record')} before this error: ${error.message}`;
          throw error;
        });
        total.replayed += batch.replayed;
        total.skipped += batch.skipped;
        left = Math.min(left - REPLAY_BATCH, batch.remaining);
      }
      return { ...total, left };
    },
    done: ({ replayed, skipped, left }) => `Replayed ${plural(replayed, 'record')}, skipped ${exact(skipped)}.${
      left > 0 ? ` The replay was stopped with ${exact(left)} left.` : ''}`,
  };
}
