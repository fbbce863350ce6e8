import { fill, h } from '../lib/dom.js';
import { on, withQuery } from '../lib/api.js';
import { empty, note, options } from './widgets.js';

/** The labels of tabs whose addresses have another word. @type {Record<string, string>} */
const TAB_LABELS = { Configs: 'Settings', Story: 'Metadata log' };
const POLL_MS = 3000, RETRY_MS = 2000, OVERDUE_MS = 10_000;
const OVERDUE = 'The node is slow to respond, so this part of the page may be outdated.';

/** One visit of a page. Its state is the query of the address, and its timers end with it. */
export class View {
  #lifetime = new AbortController();
  #watchers = [];
  #hash = location.hash;
  signal = this.#lifetime.signal;

  constructor(hash) {
    const [path, ...query] = hash.split('?');
    this.path = path || '#/';
    this.query = Object.fromEntries(new URLSearchParams(query.join('?')));
  }

  close() { this.#lifetime.abort(); }

  on(name, listener) { on(name, listener, this.signal); }

  address(changes) { return withQuery(this.path, { ...this.query, ...changes }); }

  /** Changes the query, and reloads the panels that watch it. `push` adds an entry for the Back button. */
  set(changes, push = false) {
    // The browser changes the address some time before it reports that. A view that wrote its own address in between
    // would undo the user's click on a link.
    if (this.signal.aborted || location.hash !== this.#hash) return;
    history[push ? 'pushState' : 'replaceState'](null, '', this.address(changes));
    this.#hash = location.hash;
    this.query = new View(location.hash).query;
    for (const [names, refresh] of this.#watchers) if (names.some(name => name in changes)) refresh();
  }

  /** Runs `task` now, and again after each action, `every` ms after its end, when a `watch`ed parameter changes, and on
   *  `events`. Runs never overlap, and a hidden tab does not poll. A task that returns false is not polled again.
   *  `signal` ends it before the view does, such as that of a dialog. */
  follow(task, { every = POLL_MS, watch = [], events = [], signal = this.signal } = {}) {
    const lifetime = AbortSignal.any([signal, this.signal]);
    let timer, isRunning = false, isOutdated = false;
    const poll = ms => { timer = setTimeout(() => document.hidden ? poll(ms) : refresh(), ms); };
    const refresh = async () => {
      isOutdated = isRunning;
      if (isRunning || lifetime.aborted) return;
      clearTimeout(timer);
      isRunning = true;
      let delay = every;
      try {
        if (await task() === false) delay = null;
      } catch (error) {
        if (error instanceof TypeError) reportError(error);
        delay = Math.min(every, RETRY_MS);
      }
      isRunning = false;
      if (isOutdated) refresh();
      else if (delay !== null) poll(delay);
    };
    for (const name of ['changed', ...events]) on(name, refresh, lifetime);
    this.#watchers.push([watch, refresh]);
    refresh();
  }

  /** An element that shows `render(await load())`, and keeps it current with the options of `follow`. After an error,
   *  and while a response is overdue, it keeps the last data, dimmed. `initial` is the first content. */
  panel(load, render, { initial, ...when } = {}) {
    const error = h('div'), body = h('div', initial ?? h('p.empty.loading', 'Loading…'));
    const warn = message => {
      fill(error, message);
      body.classList.toggle('stale', !!message);
    };
    this.follow(async () => {
      const overdue = setTimeout(() => warn(note('warn', OVERDUE)), OVERDUE_MS);
      try {
        fill(body, render(await load()));
        warn(null);
      } catch (failure) {
        const isFinal = [400, 401, 403, 501].includes(failure.status);
        if (isFinal || failure.status === 404 || body.querySelector('.loading')) fill(body);
        warn(note(isFinal ? 'warn' : 'bad', failure.message));
        if (isFinal) return false;
        throw failure;
      } finally {
        clearTimeout(overdue);
      }
    }, when);
    return h('div.panel', error, body);
  }

  /** An element for the content that `load` resolves to. It imports a module that the first page does not need. */
  lazy(load) {
    const holder = h('div', h('p.empty.loading', 'Loading…'));
    load().then(content => holder.replaceWith(h('div', content)), error => fill(holder, note('bad', error.message)));
    return holder;
  }

  filter(label) {
    let timer;
    const oninput = ({ target }) => {
      clearTimeout(timer);
      timer = setTimeout(() => this.set({ filter: target.value, page: null }), 120);
    };
    return h('input', { type: 'search', 'aria-label': label, placeholder: label, value: this.query.filter, oninput });
  }

  /** The rule of the brokers' lists: each word must occur, in any case, and * stands for any text. */
  matches(text) {
    const lower = text.toLowerCase();
    return (this.query.filter ?? '').toLowerCase().split(/\s+/).every(word => {
      let end = 0;
      return word.split('*').every(part => {
        const at = lower.indexOf(part, end);
        end = at + part.length;
        return at >= 0;
      });
    });
  }

  select(label, name, choices) {
    const onchange = ({ target }) => this.set({ [name]: target.value, page: null });
    return h('select', { 'aria-label': label, value: this.query[name] ?? '', onchange }, options(choices));
  }

  /** Links to `base/title` and the content of the current one. `tabs` maps titles to functions. */
  tabs(base, current, tabs) {
    const titles = Object.keys(tabs).filter(title => tabs[title]);
    const active = titles.find(title => !current || title.toLowerCase() === current);
    return [
      h('nav.tabs', { 'aria-label': 'Sections' }, titles.map(title =>
        h('a', { href: `${base}/${title.toLowerCase()}`, 'aria-current': title === active && 'page' },
          TAB_LABELS[title] ?? title))),
      active ? tabs[active](this) : empty('This section does not exist, or you have no access to it.'),
    ];
  }
}
