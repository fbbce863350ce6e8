// The configs of a topic or a broker, edited in place.
import { fill, h } from '../lib/dom.js';
import { change, get, getAll, url, withQuery } from '../lib/api.js';
import { changeButton, changed, clusterRights, openAction, requiring } from '../ui/dialogs.js';
import { LIST_QUERY, pagedTable } from '../ui/lists.js';
import { resolveUnit, showWords } from '../ui/units.js';
import { button, note, options, pill, soft, toolbar } from '../ui/widgets.js';

const SOURCES = { DYNAMIC_TOPIC_CONFIG: 'Topic', DYNAMIC_BROKER_CONFIG: 'Broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'Cluster', STATIC_BROKER_CONFIG: 'Config file' };
// The keys that people look for, without the "log." of the brokers' spelling.
const IMPORTANT = ['retention.ms', 'retention.hours', 'retention.bytes', 'cleanup.policy', 'min.insync.replicas',
  'max.message.bytes', 'message.max.bytes', 'compression.type', 'segment.ms', 'segment.bytes', 'delete.retention.ms',
  'min.compaction.lag.ms', 'max.compaction.lag.ms', 'unclean.leader.election.enable'];
// Brokers describe these keys only while they are set.
const HIDDEN = [['kraftsharp.deletion.protection', 'false'], ['kraftsharp.schema.validation', null],
  ['kraftsharp.schema.validation.strict', 'false'], ['confluent.key.schema.validation', 'false'],
  ['confluent.value.schema.validation', 'false']]
  .map(([name, value]) => ({ name, value, is_default: true, synonyms: [] }));
// After a change of these keys a topic can refuse records, so the node's warnings are shown before it is made.
const VALIDATION = /\.schema\.(id\.)?validation|\.subject\.name\.strategy/;
// The start of the node's warning for a change that would change nothing.
const NOTHING = /^Nothing to /;
const SHARED = 'DYNAMIC_DEFAULT_BROKER_CONFIG';
let schema;

const rank = row => IMPORTANT.indexOf(row.name.replace(/^log\./, '')) + 1 || (row.ignored ? 200 : 100 + row.is_default);
const display = (value, words) =>
  value ? [h('code', value), ' ', words && h('small.nowrap', `(${words})`)] : soft(value === '' ? 'empty' : 'none');

export function configsTab(view, resource, owner) {
  const path = url`~/${resource}s/${owner}/configs`, clusterPath = url`~/broker-configs`;
  const isOwn = row => row.source === `DYNAMIC_${resource.toUpperCase()}_CONFIG`;
  const isShared = row => resource === 'broker' && row.source === SHARED;
  let focusTarget = null, failure = null, rights = null, seen = null;

  function edit(row, isOpen) {
    focusTarget = `[data-key="${CSS.escape(row.name)}"] ${isOpen ? 'input' : '.buttons button'}`;
    failure = null;
    seen = null;
    view.set({ edit: isOpen && row.name });
  }

  // A reload keeps the form that is on screen, so its elements are looked up through the event.
  async function save(row, form, value) {
    const scope = form.elements.scope?.value ?? path, target = withQuery(`${scope}:alter`, { topic_id: seen.topic_id });
    const current = scope === path ? seen.value
      : seen.synonyms.find(({ name, source }) => name === row.name && source === SHARED)?.value;
    const body = { data: [{ name: row.name, value, operation: value === null ? 'DELETE' : 'SET', current }] };
    const done = () => {
      edit(row, false);
      return `${value === null ? 'Reset' : 'Saved'} ${row.name}.`;
    };
    try {
      if (value && !row.is_sensitive) await resolveUnit(row.name, value);
      const { result: loss, warnings: doubts } =
        await change('POST', withQuery(target, { dry_run: true, estimate: true }), body);
      if (document.querySelector('dialog[open]')) return; // after a double click
      const idle = doubts.find(text => NOTHING.test(text));
      if (idle) throw new Error(idle);
      if (loss || (doubts.length && VALIDATION.test(row.name))) {
        return openAction({
          title: `Change ${row.name}`, submit: 'Change', danger: true, done,
          confirm: !loss || loss.records === 0 ? undefined : resource === 'topic' ? owner : row.name,
          request: () => ['POST', target, body],
          check: () => loss,
          preview: () => (loss?.sentences ?? doubts).map(text => note('warn', text)),
        });
      }
      const { warnings } = await change('POST', target, body);
      changed(done(), warnings);
    } catch (error) {
      // After a conflict, the message has shown the new value, so the next attempt may replace it.
      if (error.status === 409) seen = row;
      failure = error.message;
      fill(form.lastChild, note('bad', failure));
    }
  }

  function describeInput(form) {
    const input = form?.elements.text;
    if (input?.type === 'text') showWords(form.querySelector('output'), input.ariaLabel, input.value);
  }

  function oninput({ target: { form } }) {
    describeInput(form);
    failure = null;
    fill(form.lastChild);
  }

  const editor = row => h('form.row', {
    onkeydown: event => event.key === 'Escape' && edit(row, false),
    onsubmit: event => {
      event.preventDefault();
      save(row, event.target, event.target.elements.text.value);
    },
  },
  h('input', { name: 'text', 'aria-label': row.name, value: row.value, type: row.is_sensitive && 'password',
    readonly: !!row.ignored, oninput }),
  resource === 'broker' && h('select', { name: 'scope', 'aria-label': 'Scope', value: isShared(row) && clusterPath },
    options([[path, 'This broker'], [clusterPath, 'All brokers']])),
  !row.ignored && h('button.primary', 'Save'),
  (isOwn(row) || isShared(row)) && button('Reset', ({ target }) => save(row, target.form, null)),
  h('output.words'),
  h('div.full', failure ? note('bad', failure) : row.allowed && soft(`Allowed: ${row.allowed}`)));

  // A reset leads to the next source, which need not be the default.
  function inherited(row) {
    const next = isOwn(row) && row.synonyms.find(({ source }) => source !== row.source && SOURCES[source]);
    return next && !row.is_sensitive && h('p', h('small', `${SOURCES[next.source]}: `,
      next.name !== row.name && `${next.name}=`, next.value));
  }

  async function load() {
    schema ??= new Map((await get('/v1/config-schema')).map(key => [`${key.resource} ${key.name}`, key]));
    // A topic's id is read before its values, so the values of a deleted topic never get the id of its successor.
    rights = resource === 'topic' ? (await get(url`/v1/lists/topics?name=${owner}`)).items[0] : clusterRights();
    const configs = await getAll(path);
    if (resource === 'topic') configs.push(...HIDDEN.filter(key => !configs.some(({ name }) => name === key.name)));
    return configs
      .map(config => ({ ...schema.get(`${resource} ${config.name}`), ...config, topic_id: rights?.topic_id }))
      .filter(row => view.matches(row.name) && !(view.query.show && row.is_default))
      .sort((a, b) => isOwn(b) - isOwn(a) || rank(a) - rank(b));
  }

  const isEdited = row => view.query.edit === row.name;
  const panel = view.panel(load, rows => {
    seen ??= rows.find(isEdited); // the editor keeps the value and topic with which it has opened
    queueMicrotask(() => {
      const target = focusTarget && panel.querySelector(focusTarget);
      target?.focus();
      if (target) focusTarget = null;
      describeInput(panel.querySelector('form')); // a reload keeps the typed text
    });
    return pagedTable(view, 'Settings', [
      ['Setting', row => [h('b', row.name), h('p.soft', row.ignored ? `No effect: ${row.ignored}.` : row.doc)],
        'prose'],
      ['Value', row => isEdited(row) ? editor(row) : row.is_sensitive ? soft('hidden')
        : display(row.value, row.in_words), 'wrap'],
      ['Default', row => [display(row.default, row.default_in_words), inherited(row)], 'wrap.soft.default'],
      ['Set by', row => SOURCES[row.source] && pill(SOURCES[row.source], isOwn(row) ? 'accent' : '')],
      ['', row => row.is_read_only || (row.ignored && !isOwn(row) && !isShared(row)) ? soft('Read-only')
        : requiring('ALTER_CONFIGS', rights,
          changeButton(isEdited(row) ? 'Cancel' : 'Edit', () => edit(row, !isEdited(row))))],
    ], rows, 'No settings.', row => row.name);
  }, { watch: [...LIST_QUERY, 'edit'] });
  return [
    toolbar(view.filter('Filter settings'), view.select('Show', 'show', [['', 'All'], ['set', 'Not default']])),
    h('div.configs.cards', panel),
  ];
}
