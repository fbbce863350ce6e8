// The list of all groups, or of those that read one topic.
import { h } from '../lib/dom.js';
import { url } from '../lib/api.js';
import { exact, rate } from '../lib/format.js';
import { actionButton, requiring } from '../ui/dialogs.js';
import { LIST_QUERY, loadPage, sortedTable } from '../ui/lists.js';
import { heading, hint, link, pill, soft, toolbar, topicLink } from '../ui/widgets.js';
import { isShare, resetOffsets } from '../actions/groups.js';

const STATES = [['', 'All states'], 'Stable', 'Empty', 'PreparingRebalance', 'CompletingRebalance', 'Assigning',
  'Reconciling', 'NotReady'];

export const groupState = ({ state }) => pill(state, { Stable: 'good', Empty: '', Dead: '' }[state] ?? 'warn');

const TONES = {
  stuck: 'b.bad', no_progress: 'span.warn', falling_behind: 'span.warn', unknown: 'span.warn', catching_up: 'span',
};

export const progressOf = group => h(TONES[group.progress] ?? 'span.soft', group.progress_text);

const lagOf = ({ full_lag: lag, full_lag_note: title }) => title ? h('span.term', { title }, exact(lag)) : exact(lag);

export const groupList = (view, topic) => [
  hint('The consumers of a group share the partitions. Lag counts the records that it has not committed.'),
  toolbar(view.filter('Filter groups'), view.select('State', 'show', STATES)),
  view.panel(() => loadPage(view, 'groups', { topic, state: view.query.show }), page => [sortedTable(view, 'Groups', [
    ['Name', group => link(url`#/groups/${group.id}`, group.id), 'grow', 'name'],
    ['State', groupState, 'wide'], ['Type', group => group.type.toLowerCase(), 'extra'],
    !topic && ['Topics', ({ topics }) =>
      [topics.slice(0, 1).map(topicLink), topics.length > 1 && soft(` +${topics.length - 1}`)], 'clip.extra'],
    ['Members', group => exact(group.members), 'num.wide'],
    ['Partitions', group => exact(group.partitions), 'num.extra', 'size'],
    ['Rate', group => rate(group.rate), 'num', 'rate'], ['Lag', lagOf, 'num', 'full_lag'],
    ['Progress', progressOf, 'num.phrase'],
    ['', group => !group.purpose && requiring('READ', group,
      actionButton('Reset offsets', resetOffsets(group.id, isShare(group), topic))), 'wide'],
  ], page, topic ? 'No group has committed an offset in this topic.'
    : 'No groups yet. Start a consumer with a group.id.'),
  page.items.some(group => group.full_lag_note)
    && h('p.caption', 'An underlined lag includes all records of partitions without a committed offset.')],
  { every: 2000, watch: LIST_QUERY }),
];

export const groupsPage = view => [heading('Groups'), groupList(view)];
