// Dialogs that change the cluster.
import { fill, h } from '../lib/dom.js';
import { change, emit, on, session, withQuery } from '../lib/api.js';
import { stringify } from '../lib/json.js';
import { live } from '../lib/live.js';
import { field, fieldSet } from './forms.js';
import { button, code, note, toast } from './widgets.js';

// The end of a 409 with which a node rejects a harmful change.
const USE_FORCE = / ?Use force=true.*$/;

/** The row of each topic that a page has last shown, by its name. */
export const seenTopics = new Map();

const quote = text => /^[\w.:@%=,/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
const shell = words => code(words.flat(2).filter(word => word !== undefined).map(String).map(quote).join(' '));

/** Opens a dialog, which is modal unless its style ends in "beside". Its `signal` aborts when it closes. One with the
 *  style "secret" stays when the page changes, as at the end of a session, because it cannot be opened again. */
export function openDialog(title, style, ...content) {
  const lifetime = new AbortController();
  const onclose = () => {
    lifetime.abort();
    dialog.remove();
  };
  const dialog = h(`dialog.${style}`, { 'aria-label': title, onclose },
    h('div.heading', h('h2', title), button('×', () => dialog.close(), 'close', { 'aria-label': 'Close' })), content);
  if (style !== 'secret') on('navigated', onclose, lifetime.signal);
  document.body.append(dialog);
  if (style.endsWith('beside')) dialog.show();
  else dialog.showModal();
  [...dialog.querySelectorAll(':is(input, textarea, select):enabled')].find(one => one.checkVisibility())?.focus();
  return Object.assign(dialog, { signal: lifetime.signal });
}

/** A button that a read-only token cannot use. */
export const changeButton = (text, onclick, style) => button(text, onclick, style,
  session.role === 'reader' ? { disabled: true, title: 'Your token is read-only' } : {});

export const actionButton = (text, action, style = '') =>
  changeButton(text, () => openAction({ submit: text, ...action }), `${style}.${action.danger ? 'danger' : ''}`);

/** Disables a button if the user's ACLs lack an operation. `resource` is a row of the list of topics or groups. While
 *  its operations are unknown, the button stays, and the node decides. */
export function requiring(operation, resource, control) {
  const isDenied = !control.disabled && resource?.authorized_operations?.includes(operation) === false;
  return Object.assign(control, isDenied && { disabled: true, title: `You lack the permission ${operation}` });
}

export const clusterRights = () => ({ authorized_operations: session.cluster_operations });

/** The rights for a form in which the user names the topic. It is of use to anyone who has them for some topic. */
export const anyTopicRights = () => ({ authorized_operations: session.any_topic_operations });

/** The button of a form that writes records to a topic of the user's choice. */
export const writeButton = (text, onclick, style = '') =>
  requiring('WRITE', anyTopicRights(), changeButton(text, onclick, style));

/** The button of an action that needs ALTER on the cluster. */
export const clusterButton = (text, action, style = '') =>
  requiring('ALTER', clusterRights(), actionButton(text, action, style));

/** The button of an action that needs ALTER_CONFIGS on the cluster. */
export const clusterConfigButton = (text, action, style = '') =>
  requiring('ALTER_CONFIGS', clusterRights(), actionButton(text, action, style));

/** Reloads all panels, and again when the change has reached the other brokers. */
export function changed(message, warnings = []) {
  if (message || warnings.length) toast([message, ...warnings].filter(Boolean).join(' '));
  emit('changed');
  setTimeout(() => emit('changed'), 1000);
}

function commands(action, values, force) {
  const [method, path, body] = action.request(values), words = action.command?.(values);
  return [
    words && shell(['kraftsharp', ...words, '--bootstrap-server', live.bootstrap]),
    shell(['curl', '-X', method, location.origin + withQuery(path, { force }), body && ['--json', stringify(body)]]),
  ];
}

/** Opens the form of an action, which has a `title`, an `about` text, `fields`, and:
 *  - request(values, checked): [method, path, body], or run(values, signal, show, send) for more than one request.
 *    `checked` is the result of the dry run, so that the change can name what the user has seen.
 *  - topic: the name of the topic that it changes. The node refuses if that is no longer the one that the page showed.
 *  - preview(result, values): describes a dry run, which must succeed first; check(values) replaces the dry run,
 *    and its error can have `details` to show; checkButton: the text of a button for which the dry run waits
 *  - confirm: a name to type; command(values): the arguments of the tool
 *  - complete(values, signal): looks up more values before the change; done(result, values, checked): the final message
 *  - inDoubt(error, values): the message for a change that may have been made; oninput(event): runs after each edit.
 *  The node's warnings are shown with the preview, or else with the final message. If it rejects the change for its
 *  harm, the form offers to force it. If the state has changed since the dry run, the form shows a new preview. */
export function openAction(action) {
  const { confirm, preview } = action, status = h('div', { role: 'status' }), equivalent = h('div');
  const outdated = h('div');
  const fields = fieldSet(action.fields ?? []);
  const typed = fieldSet([confirm && field('typed', `Type ${confirm} to confirm`)]);
  const submit = h(`button.primary.${action.danger ? 'danger' : ''}`, action.submit);
  const show = (...content) => fill(status, content);
  const again = button('Check again', check, 'small');
  const force = h('input', { type: 'checkbox', name: 'consent', oninput: () => invalidate(0) });
  const consent = h('label.check', { hidden: true }, force, 'I accept this. Do it anyway.');
  const topicId = seenTopics.get(action.topic)?.topic_id;
  const send = ([method, path, body], query, state) =>
    change(method, withQuery(path, { ...query, topic_id: topicId, force: force.checked }), body, undefined, state);
  let revision = 0, timer, checked, isChecked = false, isRunning = false, seen = [], seenState = null;
  const enable = () => {
    submit.disabled = isRunning || (!!preview && !isChecked) || typed.read().typed !== confirm;
  };

  function explain(error) {
    const hasOwnField = fields.element.querySelector('[name=force]');
    if (error.status !== 409 || !USE_FORCE.test(error.message) || hasOwnField) return error.message;
    consent.hidden = false;
    return error.message.replace(USE_FORCE, '');
  }

  async function check(click) {
    const current = revision;
    if (fields.element.querySelector(':invalid')) return show();
    if (action.checkButton && !click) return show(button(action.checkButton, check, 'small'));
    if (preview && (click || !status.hasChildNodes())) show(note('', 'Checking…'));
    try {
      const values = await fields.resolve(), request = action.request?.(values);
      if (request) fill(equivalent, commands(action, values, force.checked));
      const { result, warnings = [], state } = !preview ? {}
        : action.check ? { result: await action.check(values) } : await send(request, { dry_run: true });
      const description = await preview?.(result, values);
      if (current !== revision) return;
      seen = warnings;
      checked = result;
      seenState = state;
      show(warnings.map(text => note('warn', text)), description);
      isChecked = true;
    } catch (error) {
      if (current === revision && preview) show(note('bad', explain(error), ' ', error.details ?? again));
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

  // A consent is for one change only.
  function onedit(event) {
    action.oninput?.(event);
    fill(outdated);
    force.checked = false;
    consent.hidden = true;
    invalidate(250);
  }

  function previewAgain({ message }) {
    fill(outdated, note('bad', `${message}. Check the new preview.`));
    force.checked = false;
    invalidate(0);
  }

  function fail(error, values) {
    if (error.isInDoubt) changed();
    if (!dialog.isConnected) {
      if (error.name !== 'AbortError') toast(`${action.title}${error.isInDoubt ? '' : ' failed'}: ${error.message}`);
    } else if (error.status === 412) {
      previewAgain(error);
    } else if (error.isInDoubt) {
      show(h('div.note.warn', { role: 'alert' }, action.inDoubt?.(error, values) ?? error.message));
    } else {
      show(note('bad', explain(error), preview && [' ', again]));
    }
  }

  async function onsubmit(event) {
    event.preventDefault();
    clearTimeout(timer);
    show();
    fill(outdated);
    isRunning = true;
    enable();
    const values = {};
    try {
      Object.assign(values, await fields.resolve());
      Object.assign(values, await action.complete?.(values, dialog.signal));
      const { result, warnings = [] } = action.run
        ? { result: await action.run(values, dialog.signal, show, send) }
        : await send(action.request(values, checked), {}, seenState);
      changed(action.done(result, values, checked), seen.length ? [] : warnings);
      dialog.close();
    } catch (error) {
      fail(error, values);
    }
    isRunning = false;
    enable();
  }

  const dialog = openDialog(action.title, action.style ?? '', h('form', { onsubmit },
    action.about && h('p.soft', action.about), h('div', { oninput: onedit }, fields.element), outdated, status,
    consent, h('div', { oninput: enable }, typed.element),
    action.request && h('details', h('summary', 'Command line'), equivalent),
    h('div.footer', button('Cancel', () => dialog.close()), submit)));
  invalidate(0);
}
