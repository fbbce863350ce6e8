// A one-minute tour: a card in the corner, and a frame around its subject.
import { h } from '../lib/dom.js';
import { button, soft } from './widgets.js';

const STOPS = [
  ['cluster', '.summary', 'The cluster', 'Producers append records to logs, and consumers read them as often as they '
    + 'need. These figures show whether all logs are available.'],
  ['cluster', '.brokers', 'Brokers', 'A broker leads some partitions, and keeps replicas of others in case their '
    + 'leader fails. It has the same colour on every page.'],
  ['cluster', '.pair', 'The quorum', 'The active controller chooses the leaders. A change counts when a majority of '
    + 'the voters has it. If the controller fails, they elect another.'],
  ['topics?layout=map', '.panel', 'Topics', 'A topic is split into partitions, here one cell each. Open a topic to '
    + 'search its records, or a cell for the history of that partition.'],
  ['groups', '.panel', 'Groups', 'The consumers of a group share the partitions. Lag is the number of records that '
    + 'the group has yet to process.'],
  ['metadata', '.panel', 'Metadata log', 'Every change that the controller makes. Stop a broker and watch.'],
];
let card = null;

function end() {
  document.querySelector('.framed')?.classList.remove('framed');
  card?.remove();
}

export function showTour(index = 0) {
  const [page, selector, title, text] = STOPS[index], isLast = index === STOPS.length - 1;
  if (location.hash !== `#/${page}`) {
    // This listener runs after the one that builds the page.
    addEventListener('hashchange', () => showTour(index), { once: true });
    location.hash = `#/${page}`;
    return;
  }
  end();
  const next = button(isLast ? 'Done' : 'Next', () => isLast ? end() : showTour(index + 1), 'primary',
    { 'aria-describedby': 'tour-text' });
  card = h('aside.tour', { 'aria-label': 'Tour', onkeydown: event => event.key === 'Escape' && end() },
    h('h2', title), h('p', { id: 'tour-text' }, text), h('div.footer', soft(`${index + 1} of ${STOPS.length}`),
      !isLast && button('Close', end), index > 0 && button('Back', () => showTour(index - 1)), next));
  document.body.append(card);
  const subject = document.querySelector(selector);
  subject.classList.add('framed');
  subject.scrollIntoView({ block: 'nearest' });
  next.focus({ preventScroll: true });
}
