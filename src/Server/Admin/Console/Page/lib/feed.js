import { get, search, url } from './api.js';

const PAGE = { limit: 50, preview: 2000 }, TAIL_INTERVAL = 500, MAX_PARTITIONS = 1000;

/** One page of records, or the live tail of a topic. A cursor has one offset for each partition.
 *  Offsets mean nothing in a later topic of the same name, so each search names the `topicId` of the first. */
export class Feed {
  #run = new AbortController();
  #query = null;
  #checkedUpTo = null;

  constructor(topic, topicId, onChange) { Object.assign(this, { topic, topicId, onChange }); }

  stop() {
    this.#run.abort();
    this.isSearching = false;
  }

  /** Loads the first page of a search, or the page `before` or `after` a cursor. */
  async load(query, { before, after, live }) {
    this.stop();
    const { signal } = this.#run = new AbortController();
    const order = after ? 'oldest' : before ? 'newest' : query.order;
    const update = state => signal.aborted || this.onChange(Object.assign(this, state));
    this.#query = query;
    this.#checkedUpTo = null;
    update({ records: [], progress: null, error: null, older: null, newer: null, isSearching: true, isSampled: false,
      hasNewHits: false });
    try {
      await this.#search({ order, before, after }, signal, ({ records, progress }) => {
        const hasMore = progress?.has_more || progress?.type === 'progress';
        update({
          progress,
          records: order === query.order ? records : records.toReversed(),
          older: (order === 'newest' ? hasMore : after) && progress?.older,
          newer: (order === 'oldest' ? hasMore : before) && progress?.newer,
        });
      });
      update({ isSearching: false });
    } catch (error) {
      update({ isSearching: false, error });
    }
    if (live && !(this.error?.status < 500)) await this.#tail(signal, update);
  }

  /** True if a listed record lies before the start of its partition now. */
  async hasDeletedRecords(signal) {
    const { records } = this, partitions = records.map(record => record.partition), from = Math.min(...partitions);
    if (!records.length) return false;
    const count = Math.min(Math.max(...partitions) - from + 1, MAX_PARTITIONS);
    const states = await get(url`/v1/topics/${this.topic}/partitions?from=${from}&count=${count}`, signal);
    return records.some(({ partition, offset }) => offset < states[partition - from]?.log_start_offset);
  }

  /** Sets `hasNewHits` and `newer` if hits have arrived after a page that had the newest ones. */
  async lookForNewHits() {
    const { progress } = this, { signal } = this.#run;
    if (this.newer || progress?.type !== 'end' || progress.errors.length) return;
    const after = this.#checkedUpTo ?? progress.newer;
    const { progress: found } = await this.#search({ order: 'oldest', after, count: true, limit: 1 }, signal);
    this.#checkedUpTo = found.newer;
    if (found.hits) this.onChange(Object.assign(this, { hasNewHits: true, newer: progress.newer }));
  }

  #search(range, signal, onProgress) {
    return search(this.topic, { ...this.#query, ...PAGE, ...range, topic_id: this.topicId }, signal, result => {
      this.topicId ??= result.progress?.topic_id;
      onProgress?.(result);
    });
  }

  // Asking for the newest records each time keeps a page from falling behind a fast topic.
  async #tail(signal, update) {
    for (let after = this.progress?.newer; !signal.aborted;) {
      await new Promise(resolve => setTimeout(resolve, TAIL_INTERVAL));
      if (document.hidden) continue;
      try {
        const { records: added, progress } = await this.#search({ after }, signal);
        const records = [...added, ...this.records].slice(0, PAGE.limit), older = progress.newer.split('.');
        for (const record of records) older[record.partition] = record.offset;
        after = progress.newer;
        // Only the first page can name a missing field. Its warnings hold until a new record matches.
        if (!added.length && !progress.warnings?.length) progress.warnings = this.progress?.warnings;
        update({ records, progress, error: null, isSampled: progress.has_more, newer: after,
          older: records.length === PAGE.limit && older.join('.') });
      } catch (error) {
        update({ error });
      }
    }
  }
}
