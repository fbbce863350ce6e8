// A search in the topic of a page, and in those of its filter "Also search these topics".
import { search } from './api.js';

/** @typedef {import('../actions/columns.js').Hit & { topic: string, timestamp_ms: number, key: any }} Hit */
/** @typedef {{ topic: string, hits: number, has_more: boolean, scanned_records: number, warnings: string[],
 *   errors: { partition: number, message: string }[] }} End */
/** @typedef {{ records: Hit[], ends: End[], length: number }} Response */
/** @typedef {End & { records: Hit[] }} TopicHits */

/** The parameters that apply only to the topic of the page. */
export const OWN_ONLY = { partitions: null, from_offset: null, to_offset: null, key_format: null, topic_id: null };

/** Returns the topics whose search has ended, the page's own first. A pattern can match that one again.
 * @param {Response[]} responses @returns {TopicHits[]} */
export const byTopic = responses => responses.flatMap(({ records, ends }, i) => {
  const groups = Map.groupBy(records, record => record.topic);
  return ends.filter(end => i === 0 || end.topic !== responses[0].ends[0].topic)
    .map(end => ({ ...end, records: groups.get(end.topic) ?? [] }));
});

/** The `limit` of the query applies to each topic.
 * @param {string} topic @param {{ topics?: string }} query @param {AbortSignal} signal
 * @param {(responses: Response[]) => void} onProgress Receives the responses while they grow. */
export async function searchAll(topic, { topics, ...query }, signal, onProgress) {
  const own = await search(topic, query, signal, (/** @type {Response} */ part) => onProgress([part]));
  if (!topics) return byTopic([own]);
  const others = await search(null, { ...query, ...OWN_ONLY, topic: topics }, signal,
    (/** @type {Response} */ part) => onProgress([own, part]));
  return byTopic([own, others]);
}
