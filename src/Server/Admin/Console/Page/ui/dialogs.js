// Dialogs that change the cluster.
import { fill, h } from '../lib/dom.js';
import { call, emit, on, session, withQuery } from '../lib/api.js';
import { stringify } from '../lib/json.js';
import { live } from '../lib/live.js';
import { field, fieldSet } from './forms.js';
import { button, code, note, toast } from './widgets.js';

const quote = text => /^[\w.:@%=,/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
const shell = words => code(words.flat(2).filter(word => word !== undefined).map(String).map(quote).join(' '));

/** Opens a modal dialog. Its `signal` aborts when it closes. */
export function openDialog(title, style, ...content) {
  const lifetime = new AbortController();
  const onclose = () => {
    lifetime.abort();
    dialog.remove();
  };
  const dialog = h(`dialog.${style}`, { 'aria-label': title, onclose },
    h('div.heading', h('h2', title), button('×', () => dialog.close(), 'close', { 'aria-label': 'Close' })), content);
  on('navigated', onclose, lifetime.signal);
  document.body.append(dialog);
  dialog.showModal();
  dialog.querySelector(':is(input, textarea, select):enabled')?.focus();
  return Object.assign(dialog, { signal: lifetime.signal });
}

/** A button that a read-only token cannot use. */
export const changeButton = (text, onclick, style) => button(text, onclick, style,
  session.role === 'reader' ? { disabled: true, title: 'Your token is read-only' } : {});

export const actionButton = (text, action, style = '') =>
  changeButton(text, () => openAction({ submit: text, ...action }), `${style}.${action.danger ? 'danger' : ''}`);

/** Reloads all panels, and again when the change has reached the other brokers. */
export function changed(message) {
  if (message) toast(message);
  emit('changed');
  setTimeout(() => emit('changed'), 1000);
}

function commands(action, values) {
  const [method, path, body] = action.request(values), words = action.command?.(values);
  return [
    words && shell(['kraftsharp', ...words, '--bootstrap-server', live.bootstrap]),
    shell(['curl', '-X', method, location.origin + path, body && ['--json', stringify(body)]]),
  ];
}

/** Opens the form of an action, which has a `title`, an `about` text, `fields`, and:
 *  - request(values): [method, path, body], or run(values, signal, show) for more than one request
 *  - preview(result, values): describes a dry run, which must succeed first; check(values) replaces the dry run,
 *    and its error can have `details` to show; checkButton: the text of a button for which the dry run waits
 *  - confirm: a name to type; command(values): the arguments of the tool; done(result, values): the final message */
export function openAction(action) {
  const { confirm, preview } = action, status = h('div', { role: 'status' }), equivalent = h('div');
  const fields = fieldSet(action.fields ?? []);
  const typed = fieldSet([confirm && field('typed', `Type ${confirm} to confirm`)]);
  const submit = h(`button.primary.${action.danger ? 'danger' : ''}`, action.submit);
  const show = (...content) => fill(status, content);
  const again = button('Check again', check, 'small');
  let revision = 0, timer, isChecked = false, isRunning = false;
  const enable = () => {
    submit.disabled = isRunning || (!!preview && !isChecked) || typed.read().typed !== confirm;
  };

  async function check(click) {
    const current = revision;
    if (fields.element.querySelector(':invalid')) return show();
    if (action.checkButton && !click) return show(button(action.checkButton, check, 'small'));
    if (click && preview) show(note('', 'Checking…'));
    try {
      const values = await fields.resolve(), [method, path, body] = action.request?.(values) ?? [];
      if (path) fill(equivalent, commands(action, values));
      const result = preview
        && await (action.check?.(values) ?? call(method, withQuery(path, { dry_run: true }), body));
      if (current !== revision) return;
      show(preview?.(result, values));
      isChecked = true;
    } catch (error) {
      if (current === revision && preview) show(note('bad', error.message, ' ', error.details ?? again));
    }
    enable();
  }

  function invalidate(delay) {
    revision++;
    isChecked = false;
    enable();
    clearTimeout(timer);
    timer = setTimeout(check, delay);
  }

  async function onsubmit(event) {
    event.preventDefault();
    clearTimeout(timer);
    show();
    isRunning = true;
    enable();
    try {
      const values = await fields.resolve();
      const result = await (action.run?.(values, dialog.signal, show) ?? call(...action.request(values)));
      changed(action.done(result, values));
      dialog.close();
    } catch (error) {
      if (dialog.isConnected) show(note('bad', error.message));
      else if (error.name !== 'AbortError') toast(`${action.title} failed: ${error.message}`);
    }
    isRunning = false;
    enable();
  }

  const dialog = openDialog(action.title, action.style ?? '', h('form', { onsubmit },
    action.about && h('p.soft', action.about), h('div', { oninput: () => invalidate(250) }, fields.element), status,
    h('div', { oninput: enable }, typed.element),
    action.request && h('details', h('summary', 'Command line'), equivalent),
    h('div.footer', button('Cancel', () => dialog.close()), submit)));
  invalidate(0);
}
