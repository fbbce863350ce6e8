// The subjects of the schema registry, their versions and the differences between them.
import { h } from '../lib/dom.js';
import { get, url } from '../lib/api.js';
import { diff } from '../lib/diff.js';
import { dateTime, plural } from '../lib/format.js';
import { pretty, stringify } from '../lib/json.js';
import { actionButton, changeButton, openAction } from '../ui/dialogs.js';
import { LIST_QUERY, PAGE_SIZE, offsetOf, pagedTable } from '../ui/lists.js';
import {
  code, copyButton, facts, figures, heading, hint, jsonCode, link, options, pill, section, soft, toolbar,
} from '../ui/widgets.js';
import { REGISTRY, deleteSchema, ownConfigOf, register, setCompatibility } from '../actions/schemas.js';

const versionOf = (subject, version) => get(REGISTRY + url`/subjects/${subject}/versions/${version}`);
// Each dialog needs its own editor.
const registerButton = (text, base) => changeButton(text, () => openAction(register(base)), 'primary');

export function schemasPage(view) {
  async function load() {
    const rows = (await get(`${REGISTRY}/subjects`)).filter(name => view.matches(name)).map(subject => ({ subject }));
    await Promise.all(rows.slice(offsetOf(view), offsetOf(view) + PAGE_SIZE).map(async row =>
      Object.assign(row, await versionOf(row.subject, 'latest'))));
    return rows;
  }
  return [
    heading('Schemas', null, registerButton('Register schema')),
    hint('A subject holds the versions of a schema. The values of the topic orders use the subject orders-value.'),
    toolbar(view.filter('Filter subjects'), view.panel(() => get(`${REGISTRY}/config`).catch(() => null), config =>
      config && actionButton(`Default: ${config.compatibilityLevel}`,
        setCompatibility(null, config.compatibilityLevel)))),
    view.panel(load, rows => pagedTable(view, 'Subjects', [
      ['Subject', row => link(url`#/schemas/${row.subject}`, row.subject), 'grow'],
      ['Type', row => pill(row.schemaType ?? 'AVRO')], ['Latest version', row => row.version, 'num'],
      ['Schema id', row => row.id, 'num.wide'], ['Registered', row => dateTime(row.ts), 'wide'],
    ], rows, 'No schemas yet. Register one here, or let a serializer do it.'), { watch: LIST_QUERY }),
  ];
}

const textOf = version => [pretty(version.schema), ...['references', 'metadata', 'ruleSet']
  .filter(part => version[part]).map(part => `${part}: ${pretty(stringify(version[part]))}`)].join('\n');

function differences(before, after) {
  const lines = diff(textOf(before), textOf(after));
  const total = wanted => lines.filter(([sign]) => sign === wanted).length;
  return [
    h('p', soft(`From version ${before.version} to ${after.version}: ${plural(total('+'), 'line')} added, ${
      total('-')} removed.`)),
    code(lines.map(([sign, line]) => h({ '+': 'ins', '-': 'del', ' ': 'span' }[sign], `${sign} ${line}\n`))),
  ];
}

export function subjectPage(view, subject) {
  const load = () => Promise.all([
    get(REGISTRY + url`/subjects/${subject}/versions`), get(REGISTRY + url`/config/${subject}?defaultToGlobal=true`),
    ownConfigOf(subject), versionOf(subject, 'latest'),
    ...[view.query.version, view.query.compare].map(version => version && versionOf(subject, version)),
  ]);
  const select = (label, name, value, choices) => h('select', { 'aria-label': label, value,
    'data-key': `${name} ${choices.length}`, onchange: ({ target }) => view.set({ [name]: target.value }) },
  options(choices));
  return [
    heading(subject, link('#/schemas', 'Schemas')),
    view.panel(load, ([versions, { compatibilityLevel }, own, latest, shown = latest, other]) => [
      figures(['Type', shown.schemaType ?? 'AVRO'], ['Version', shown.version, `latest is ${versions.at(-1)}`],
        ['Schema id', shown.id], ['Compatibility', compatibilityLevel.replace('_', ' '), !own && 'default']),
      toolbar(select('Version', 'version', shown.version, versions.map(number => [number, `Version ${number}`])),
        select('Compare with', 'compare', other?.version,
          [['', 'No comparison'], ...versions.map(number => [number, `Compare with version ${number}`])]),
        registerButton('New version', shown),
        actionButton('Set compatibility', setCompatibility(subject, compatibilityLevel, !!own)),
        versions.length > 1 && actionButton('Delete version', deleteSchema(subject, shown.version)),
        actionButton('Delete subject', deleteSchema(subject))),
      section([other ? 'Differences' : 'Schema', copyButton('Copy schema', () => shown.schema)],
        other ? differences(...[other, shown].sort((a, b) => a.version - b.version)) : jsonCode(shown.schema)),
      shown.references?.length > 0
        && section('References', facts(...shown.references.map(({ name, subject, version }) =>
        [name, link(url`#/schemas/${subject}?version=${version}`, `${subject}, version ${version}`)]))),
    ], { watch: ['version', 'compare'] }),
  ];
}
