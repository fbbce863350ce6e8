// Actions on groups.
import { url } from '../lib/api.js';
import { exact, partitionName, plural } from '../lib/format.js';
import { field } from '../ui/forms.js';
import { note, table } from '../ui/widgets.js';

const TARGETS = [['earliest', 'The earliest record'], ['latest', 'The end of the log'], ['timestamp', 'A time'],
  ['offset', 'An offset'], ['shift', 'The current offset, shifted']];
const shiftOf = change => BigInt(change.after) - BigInt(change.before ?? change.after);

export const isShare = group => group.type.toLowerCase() === 'share';

// A share group can have finished records after its start offset, so the distance is no number of records.
const SHARE_WORDS = {
  total: (ahead, back) => `The start offsets move forward by ${exact(ahead)} and back by ${exact(back)}.`,
  ahead: 'forward by', back: 'back by', same: 'same offset',
};
const CONSUMER_WORDS = {
  total: (ahead, back) => `The group skips ${plural(ahead, 'record')} and repeats ${exact(back)}.`,
  ahead: 'skips', back: 'repeats', same: 'none',
};

function preview(changes, words) {
  if (!changes.length) throw new Error('No offset would change. Name a topic whose partitions have leaders.');
  const total = sign => changes.map(change => shiftOf(change) * sign).reduce((all, n) => n > 0 ? all + n : all, 0n);
  const effect = shift =>
    shift > 0 ? `${words.ahead} ${exact(shift)}` : shift < 0 ? `${words.back} ${exact(-shift)}` : words.same;
  return [
    note(total(1n) ? 'warn' : '', words.total(total(1n), total(-1n))),
    table('New offsets', [
      ['Partition', partitionName], ['Before', row => exact(row.before), 'num'],
      ['After', row => exact(row.after), 'num'],
      ['Effect', row => row.before === null ? 'first offset' : effect(shiftOf(row)), 'num'],
    ], changes.slice(0, 500)),
  ];
}

/** Resets a whole group, one of its topics, or one partition. */
export const resetOffsets = (group, isShareGroup, topic, partition) => ({
  title: `Reset offsets of ${group}`,
  submit: 'Reset offsets',
  fields: [
    field('to', 'Move to', { choices: TARGETS }),
    field('timestamp', 'Local time', { type: 'time', when: ({ to }) => to === 'timestamp' }),
    field('offset', 'Offset', { type: 'integer', when: ({ to }) => to === 'offset' }),
    field('shift', 'Shift by', { type: 'integer', placeholder: '-100', when: ({ to }) => to === 'shift' }),
    field('topic', 'Topic', { value: topic, optional: true, placeholder: 'All with offsets', half: true }),
    field('partition', 'Partition', { type: 'integer', value: partition, optional: true, placeholder: 'All', half: true,
      when: values => values.topic.trim() !== '' }),
  ],
  request: ({ to, topic, partition, ...values }) => ['POST', url`/v1/groups/${group}/offsets:reset`,
    { to, value: values[to], topics: topic && [topic], partitions: partition === undefined ? undefined : [partition] }],
  command: ({ to, topic, partition, timestamp, offset, shift }) => ['groups', 'reset-offsets', group,
    partition === undefined ? topic : `${topic}:${partition}`,
    to === 'timestamp' ? ['--to-datetime', new Date(timestamp).toISOString()]
      : to === 'shift' ? ['--shift-by', shift] : [`--to-${to}`, offset], '--execute'],
  preview: changes => preview(changes, isShareGroup ? SHARE_WORDS : CONSUMER_WORDS),
  done: changes => `Reset the offsets of ${plural(changes.length, 'partition')}.`,
});

export const deleteGroup = group => ({
  title: `Delete ${group}`,
  danger: true,
  request: () => ['DELETE', url`/v1/groups/${group}`],
  command: () => ['groups', 'delete', group],
  preview: () => note('warn', 'This permanently deletes the group and its offsets.'),
  done: () => {
    location.hash = '#/groups';
    return `Deleted group ${group}.`;
  },
});
