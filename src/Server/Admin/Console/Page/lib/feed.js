import { search } from './api.js';

const PAGE = { limit: 50, preview: 2000 }, TAIL_INTERVAL = 500;

/** One page of records, or the live tail of a topic. A cursor has one offset for each partition. */
export class Feed {
  #run = new AbortController();

  constructor(topic, onChange) { Object.assign(this, { topic, onChange }); }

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
    update({ records: [], progress: null, error: null, older: null, newer: null, isSearching: true, isSampled: false });
    try {
      await search(this.topic, { ...query, ...PAGE, order, before, after }, signal, ({ records, progress }) => {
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
    if (live && !(this.error?.status < 500)) await this.#tail(query, signal, update);
  }

  // Asking for the newest records each time keeps a page from falling behind a fast topic.
  async #tail(query, signal, update) {
    for (let after = this.progress?.newer; !signal.aborted;) {
      await new Promise(resolve => setTimeout(resolve, TAIL_INTERVAL));
      if (document.hidden) continue;
      try {
        const { records: added, progress } = await search(this.topic, { ...query, ...PAGE, after }, signal);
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
