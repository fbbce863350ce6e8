// The hits of a search in several topics: their number in each, and the first ones of the other topics.
import { search, url, withQuery } from '../lib/api.js';
import { fill, h } from '../lib/dom.js';
import { exact, firstOf, plural, sum, timestamp } from '../lib/format.js';
import { OWN_ONLY, byTopic, searchAll } from '../lib/several.js';
import { preview } from '../ui/preview.js';
import { link, note, section, soft, table } from '../ui/widgets.js';

/** @typedef {import('../lib/several.js').Hit} Hit */
/** @typedef {import('../lib/several.js').TopicHits} TopicHits */

const FIRST_HITS = { limit: 10, preview: 2000 };
// Without the limit, a search without a condition would read a large topic to its end.
const COUNT = { count: true, limit: 100_000 };
const PAGE_ONLY = { before: null, after: null, topics: null, columns: null, live: null };

/** @param {TopicHits} found */
const isPartial = found => found.has_more || found.errors.length > 0;

/** Returns the line with the `totals`, the `element` with the hits, and the function that loads both.
 * @param {import('../ui/view.js').View} view @param {string} topic */
export function otherTopics(view, topic) {
  const totals = h('div.totals', { role: 'status' }), element = h('div.other-topics');
  let run = new AbortController();
  /** @param {string} name @param {string} [record] */
  const address = (name, record) =>
    withQuery(url`#/topics/${name}`, { ...view.query, ...OWN_ONLY, ...PAGE_ONLY, record });

  /** @param {TopicHits[]} all @param {boolean} isDone */
  function showTotals(all, isDone) {
    const total = sum(all, (/** @type {TopicHits} */ one) => one.hits);
    fill(totals, h('p', !isDone && 'Counting… ',
      h('b', `${!isDone || all.some(isPartial) ? 'At least ' : ''}${plural(total, 'hit')}`),
      ` in ${plural(all.length, 'topic')}`, all.filter(one => one.hits).map((one, i) => [i ? ', ' : ': ',
        `${isPartial(one) ? 'at least ' : ''}${exact(one.hits)} in `,
        one.topic === topic ? topic : link(address(one.topic), one.topic)]), '.',
      view.query.live && soft(` The live tail follows only ${topic}.`)));
  }

  /** @param {TopicHits[]} all @param {boolean} isDone */
  function show(all, isDone) {
    const others = all.slice(1), hits = others.flatMap(one => one.records), needle = !view.query.by && view.query.q;
    const empties = others.filter(one => !one.hits);
    /** @type {[string, (record: Hit) => unknown, string?][]} */
    const columns = [
      ['Topic', record => link(address(record.topic, `${record.partition}-${record.offset}`), record.topic)],
      ['Time', record => timestamp(record.timestamp_ms)],
      ['Partition', record => record.partition, 'num.partition'], ['Offset', record => record.offset, 'num.offset'],
      ['Key', record => preview(record.key, needle), 'mono.clip'],
      ['Value', record => preview(record.value, needle), 'mono.clip.value'],
    ];
    showTotals(all, isDone);
    fill(element, section('Other topics',
      hits.length > 0 && h('div.records.cards', table('Hits in other topics', columns, hits)),
      others.filter(one => one.has_more || one.hits > one.records.length).map(one => h('p',
        `These are the first ${one.records.length} hits in ${one.topic}. `,
        link(address(one.topic), `Show all${one.has_more ? '' : ` ${exact(one.hits)}`}`))),
      empties.length > 0 && h('p.soft', `No hit in ${
        plural(sum(empties, (/** @type {TopicHits} */ one) => Number(one.scanned_records)), 'record')
      } of ${firstOf(empties.map(one => one.topic), 20)}.`),
      others.map(one => [...one.errors.map(error => `Partition ${error.partition}: ${error.message}`), ...one.warnings]
        .map(text => note('warn', `${one.topic}: ${text}`)))));
  }

  /** @param {{ topics?: string }} query */
  async function load(query) {
    run.abort();
    run = new AbortController();
    const signal = AbortSignal.any([run.signal, view.signal]);
    fill(totals);
    fill(element);
    if (!query.topics) return;
    try {
      const all = await searchAll(topic, { ...query, ...FIRST_HITS }, signal, parts => show(byTopic(parts), false));
      for (const one of all.filter(found => found.has_more)) {
        const counting = { ...query, ...one.topic !== topic && OWN_ONLY, ...COUNT, topics: null };
        const { ends: [{ hits, has_more, errors }] } = await search(one.topic, counting, signal, null);
        Object.assign(one, { hits, has_more, errors });
        show(all, false);
      }
      show(all, true);
    } catch (error) {
      if (!signal.aborted) fill(totals, note('bad', `Other topics: ${/** @type {Error} */ (error).message}`));
    }
  }

  return { totals, element, load };
}
