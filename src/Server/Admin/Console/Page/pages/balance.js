// The balance of the brokers, the plan that improves it, and the running moves. This module loads when it is needed.
import { h } from '../lib/dom.js';
import { emit, get, url } from '../lib/api.js';
import { byteRate, bytes, dateTime, duration, exact, partitionName, plural } from '../lib/format.js';
import { clusterButton, clusterConfigButton, openAction } from '../ui/dialogs.js';
import { field, integer } from '../ui/forms.js';
import { colour, dot, empty, figures, hint, link, meter, note, pill, section, soft, table } from '../ui/widgets.js';
import { placementSections } from './operations.js';

/** @typedef {{ bytes: number, replicas: number, leaders: number }} Load */
/** @typedef {{ id: number, is_fenced: boolean, is_cordoned: boolean, before: Load, after: Load }} Broker */
/** @typedef {{ name: keyof Load, deviation: number, is_even: boolean }} Measure */
/** @typedef {{ topic: string, partition: number, current: number[], replicas: number[], bytes: number,
 *   copied_bytes: number, is_stalled: boolean }} Move */
/** @typedef {{ summary: string, moves: number, measures: Measure[], brokers: Broker[], notes: string[] }} Plan */
/** @typedef {{ time_ms: number, owner: string, summary: string, moves: number, bytes: number }} Started */
/** @typedef {{ owner: string, throttle_bytes: number, plan: ?Started, moves_left: number, bytes_left: number,
 *   ms_left: ?number, moves: Move[] }} Run */
/** @typedef {{ is_enabled: boolean, interval_ms: number, heal_after_ms: number, rest: ?string, run: ?Run,
 *   plans: Started[] }} Status */
/** @template Row @typedef {[string, (row: Row) => unknown, string?][]} Columns */

/** @type {Record<string, string>} */
const OWNERS = { automatic: 'The automatic mode', request: 'A user', tool: 'The CLI', released: 'An earlier run' };
const ENABLE = 'kraftsharp.balance.enable';

/** @param {string} text */
const capital = text => text[0].toUpperCase() + text.slice(1);
/** @param {string} text */
const sentence = text => `${capital(text)}.`;

/** @param {Plan} plan */
function bars({ brokers, measures, moves }) {
  /** @param {Measure} measure @returns {Columns<Broker>[number]} */
  const column = ({ name }) => {
    const top = Math.max(...brokers.flatMap(({ before, after }) => [Number(before[name]), Number(after[name])]));
    const format = name === 'bytes' ? bytes : exact;
    /** @param {string} when @param {number} value @param {string} tone */
    const bar = (when, value, tone) =>
      h('div.bar', moves > 0 && soft(when), meter(Number(value) / top, tone), format(value));
    return [capital(name), ({ id, before, after }) => [h('small.narrow', capital(name)),
      bar('now', before[name], moves ? 'earlier' : colour(id)), moves > 0 && bar('after', after[name], colour(id))]];
  };
  /** @type {Columns<Broker>} */
  const columns = [
    ['Broker', ({ id, is_fenced, is_cordoned }) => [link(`#/cluster/${id}`, dot(colour(id)), `Broker ${id}`), ' ',
      is_fenced ? pill('Fenced', 'bad') : is_cordoned && pill('Cordoned', 'warn')]],
    ...measures.map(column),
  ];
  return h('div.loads.cards', table('Load of the brokers', columns, brokers));
}

/** @param {Plan} plan */
const showPlan = plan => [
  note(plan.moves ? '' : 'good', sentence(plan.summary)),
  plan.notes.map(text => note('warn', sentence(text))),
  bars(plan),
];

/** @param {string} title @param {string} about @param {{ drain?: number[], add?: number[] }} brokers */
const start = (title, about, brokers) => ({
  title,
  about,
  style: 'large',
  danger: !!brokers.drain,
  fields: [field('rate', 'Bytes per second for each broker',
    { unit: 'leader.replication.throttled.rate', optional: true, placeholder: 'The default, or 20 MiB' })],
  /** @param {{ rate?: string }} values */
  request: ({ rate }) => ['POST', '/v1/balance', { ...brokers, throttle_bytes: rate && integer('The rate', rate) }],
  /** @param {{ rate?: string }} values */
  command: ({ rate }) => brokers.add ? undefined
    : ['balance', brokers.drain ? ['--drain', brokers.drain] : [], rate ? ['--throttle', rate] : [], '--execute'],
  preview: showPlan,
  done() {
    location.hash = '#/balance';
    return 'The controller applies the plan.';
  },
});

/** @param {string} id */
export const openAdd = id => openAction({ submit: 'Recommission', ...start(`Recommission broker ${id}`,
  'It gets its share of the replicas and leaders. This also works for a new broker.', { add: [Number(id)] }) });

/** @param {string} id */
export const openRetire = id => openAction({ submit: 'Decommission', ...start(`Decommission broker ${id}`,
  'All its replicas move to other brokers, and it gets no new ones. Then stop and unregister it.',
  { drain: [Number(id)] }) });

const stop = {
  title: 'Stop balancing',
  about: 'Cancels the running moves. If the automatic mode is on, it plans again at its next check.',
  request: () => ['DELETE', '/v1/balance'],
  preview: () => null,
  done: () => 'The moves are being cancelled.',
};

/** @param {boolean} value */
const setMode = value => ({
  title: `Switch the automatic mode ${value ? 'on' : 'off'}`,
  about: value ? 'The cluster then moves replicas when a broker joins or stays dead, and when sizes drift apart.'
    : 'The running moves finish, and no further one starts.',
  request: () => ['PUT', url`~/broker-configs/${ENABLE}`, { value: `${value}` }],
  command: () => ['configs', 'alter', 'broker', 'default', '--set', `${ENABLE}=${value}`],
  style: value ? 'large' : '',
  preview: async () => value
    && [h('p', 'The first check runs at once, and can start this plan:'), showPlan(await get('/v1/balance/plan'))],
  done: () => `The automatic mode is ${value ? 'on' : 'off'}.`,
});

/** @param {Run} run */
function running({ owner, plan, moves, moves_left, bytes_left, ms_left, throttle_bytes }) {
  if (!plan) return note('', 'The run waits for the active controller. Apache Kafka as the controller starts none.');
  /** @type {Columns<Move>} */
  const columns = [
    ['Partition', partitionName, 'grow'], ['From', move => move.current.join(', ')],
    ['To', move => move.replicas.join(', ')],
    ['Copied', move => [move.is_stalled && pill('Stalled', 'bad'),
      ` ${bytes(move.copied_bytes)} of ${bytes(move.bytes)}`,
      meter(Number(move.copied_bytes) / Number(move.bytes))], 'num'],
  ];
  return [
    note('', h('b', `${OWNERS[owner] ?? owner}, ${dateTime(plan.time_ms)}: `), sentence(plan.summary)),
    moves.some(move => move.is_stalled)
      && note('bad', 'The lag of a move does not fall. The throttle may be below the write rate of its partition.'),
    figures(['Left', plural(moves_left, 'partition')], ['To copy', bytes(bytes_left)],
      ['Time left', duration(ms_left)], ['Throttle', byteRate(throttle_bytes)]),
    moves.length > 0 && h('div.toolbar', h('div.full', table('Running moves', columns, moves))),
  ];
}

/** @param {Status} status */
function activity({ is_enabled: isOn, interval_ms, heal_after_ms, rest, run, plans }) {
  /** @type {Columns<Started>} */
  const columns = [
    ['Time', plan => dateTime(plan.time_ms)], ['Started by', plan => OWNERS[plan.owner], 'wide'],
    ['Reason', plan => sentence(plan.summary), 'prose'],
  ];
  return [
    section(['Moves', run && clusterButton('Stop', stop, 'small')],
      run ? running(run) : empty('The balancer moves nothing.')),
    section(['Automatic mode', clusterConfigButton(isOn ? 'Switch off' : 'Switch on', setMode(!isOn), 'small')],
      note(isOn ? 'good' : '', !isOn ? 'Off. Replicas move only on request.'
        : `On. It checks every ${duration(interval_ms)}, and ${heal_after_ms < 0 ? 'never replaces a dead broker'
          : `replaces the replicas of a broker that is fenced for ${duration(heal_after_ms)}`}.`),
      rest && note('warn', `It starts no move, because ${rest}.`)),
    plans.length > 0 && section('Recent plans', table('Recent plans', columns, plans)),
  ];
}

/** @param {import('../ui/view.js').View} view */
export function balancePage(view) {
  const balance = start('Balance the cluster', 'The controller moves replicas in throttled steps.', {});
  /** @param {Plan} plan */
  const evenness = plan => [
    figures(...plan.measures.map(({ name, deviation, is_even }) => [capital(name),
      h(is_even ? 'span.good' : 'span.warn', is_even ? 'Even' : 'Uneven'),
      `up to ${Math.round(deviation * 100)} % from the mean`])),
    section(['Plan', plan.moves > 0 && clusterButton('Balance', balance, 'small')], showPlan(plan)),
  ];
  let lastRun = '';
  // A plan is costly, so it is loaded rarely, and also when a run has begun or ended.
  /** @param {Status} status */
  function followRun(status) {
    const run = `${!!status.run} ${status.plans[0]?.time_ms}`;
    if (lastRun && run !== lastRun) emit('balanced', null);
    lastRun = run;
    return activity(status);
  }
  return [
    hint('A cluster is even if each broker is within 10 % of the mean in bytes, replicas and preferred leaders.'),
    view.panel(() => get('/v1/balance/plan'), evenness,
      /** @type {object} */ ({ every: 10_000, events: ['balanced'] })),
    view.panel(() => get('/v1/balance'), followRun, /** @type {object} */ ({ every: 1000 })),
    placementSections(view),
  ];
}
