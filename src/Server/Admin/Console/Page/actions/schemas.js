// Actions on the schema registry.
import { ask, get, url, withQuery } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { pretty } from '../lib/json.js';
import { codeEditor, referenceEditor } from '../ui/editor.js';
import { field } from '../ui/forms.js';
import { note } from '../ui/widgets.js';

export const REGISTRY = '/v1/schema-registry';
const LEVELS = [...['BACKWARD', 'FORWARD', 'FULL'].flatMap(level => [level, `${level}_TRANSITIVE`]), 'NONE'];

const bodyOf = ({ schemaType, schema, references }) => ({ schemaType, schema, references });

/** Returns the type that the text of a schema clearly has, if any. */
const evidentType = text => /^\s*(syntax|edition)\s*=|^\s*message\s+\w+\s*\{/m.test(text) ? 'PROTOBUF'
  : /"fields"\s*:\s*\[/.test(text) ? 'AVRO'
    : /"\$schema"\s*:|"type"\s*:\s*"object"|"properties"\s*:/.test(text) ? 'JSON' : undefined;

const unlessMissing = fallback => error => {
  if (error.status !== 404) throw error;
  return fallback;
};

/** Returns the subject's `versions`, and the one that is the `same` as the form's schema. */
async function presentVersions(values) {
  const path = REGISTRY + url`/subjects/${values.subject}`;
  const [versions, { result }] = await Promise.all([get(`${path}/versions`).catch(unlessMissing([])),
    ask('POST', path, bodyOf(values)).catch(unlessMissing({}))]);
  return { versions, same: result?.subject === values.subject && result.version };
}

async function check(values) {
  const path = REGISTRY + url`/compatibility/subjects/${values.subject}/versions?verbose=true`;
  const { result: { is_compatible, messages }, warnings } = await ask('POST', path, bodyOf(values));
  if (is_compatible) return { warnings, ...await presentVersions(values) };
  const isInvalid = messages[0]?.startsWith('Invalid'), type = isInvalid && evidentType(values.schema);
  if (type && type !== values.schemaType) {
    throw new Error(`This is no valid schema of the type ${values.schemaType}. As its type, choose ${type}.`);
  }
  const { result: reasons } = await ask('POST', '/v1/schema-reasons', { messages });
  throw Object.assign(new Error(`The schema is not ${isInvalid ? 'valid' : 'compatible'}.`),
    { details: h('ul', reasons.map(({ text, remedy }) => h('li', text, remedy && [' ', h('b', remedy)]))) });
}

function chooseType({ name }, { elements }) {
  elements.schemaType.value = { avsc: 'AVRO', proto: 'PROTOBUF' }[name.split('.').pop()] ?? elements.schemaType.value;
}

/** Registers a new subject, or a version that starts as a copy of `base`. */
export const register = base => ({
  style: 'large',
  title: base ? `New version of ${base.subject}` : 'Register a schema',
  submit: 'Register',
  fields: [
    field('subject', 'Subject', { value: base?.subject, placeholder: 'orders-value', half: true }),
    field('schemaType', 'Type', { value: base?.schemaType, choices: ['AVRO', 'JSON', 'PROTOBUF'], half: true }),
    field('schema', 'Schema', { custom: codeEditor('Schema', pretty(base?.schema ?? ''), chooseType) }),
    field('references', 'References', { custom: referenceEditor(base?.references ?? []) }),
  ],
  request: values => ['POST', REGISTRY + url`/subjects/${values.subject}/versions`, bodyOf(values)],
  check,
  preview: ({ warnings, same }) => same ? note('', `This schema is version ${same} already, so it makes no new one.`)
    : [note('good', 'The schema is valid and compatible.'), warnings.map(text => note('warn', text))],
  done: ({ id, version }, { subject }, { versions }) => {
    location.hash = url`#/schemas/${subject}`;
    return versions.includes(version)
      ? `Nothing was registered: the schema is version ${version} already. The latest version is ${versions.at(-1)}.`
      : `Registered the schema as version ${version}, with id ${id}.`;
  },
});

/** Returns the settings that a subject has itself, or null. */
export const ownConfigOf = subject => get(REGISTRY + url`/config/${subject}`).catch(unlessMissing(null));

/** The registry can remove the level of a subject only together with its other settings, such as its rules. */
async function checkReset(subject) {
  const others = Object.keys(await ownConfigOf(subject) ?? {}).filter(name => name !== 'compatibilityLevel');
  if (!others.length) return;
  throw new Error(`The subject would also lose its other settings: ${others.join(', ')}. Choose a level instead.`);
}

/** `hasOwnLevel` is true for a subject that can return to the default. */
export const setCompatibility = (subject, value, hasOwnLevel) => ({
  title: subject ? `Compatibility of ${subject}` : 'Default compatibility',
  submit: 'Save',
  about: 'BACKWARD: new consumers can read old records. FORWARD: old consumers can read new records. FULL: both. '
    + 'TRANSITIVE checks all earlier versions, not only the latest.',
  fields: [
    field('compatibility', 'Level', { value, choices: hasOwnLevel ? [['', 'The default'], ...LEVELS] : LEVELS }),
  ],
  complete: ({ compatibility }) => !compatibility && checkReset(subject),
  request: body => {
    const path = REGISTRY + (subject ? url`/config/${subject}` : '/config');
    return body.compatibility ? ['PUT', path, body] : ['DELETE', path];
  },
  done: (_, { compatibility }) => `The compatibility is ${compatibility ?? 'the default again'}.`,
});

/** Returns what the deletion of a subject, or of one `version`, concerns. The `newest` version is read first. */
async function checkDeletion(subject, version) {
  const path = REGISTRY + url`/subjects/${subject}`, newest = await get(`${path}/versions/${version ?? 'latest'}`);
  if (newest.subject !== subject) {
    throw new Error(`${subject} is an alias, so this would delete from ${newest.subject}. Open that subject instead.`);
  }
  const [versions, topics] = await Promise.all([version ? [version] : get(`${path}/versions`), get(`${path}/topics`)]);
  return { newest, versions, topics };
}

/** Deletes a subject, or one `version`. The registry refuses if the newest one is not that of the preview. */
export const deleteSchema = (subject, version) => ({
  title: `Delete ${version ? `version ${version} of ` : ''}${subject}`,
  about: 'This is a soft deletion: consumers can still decode existing records.',
  danger: true,
  confirm: subject,
  check: () => checkDeletion(subject, version),
  preview: ({ newest, versions, topics }) => [
    note('', `This deletes ${versions.length > 1 ? `${versions.length} versions, up to ` : ''}`
      + `version ${newest.version} with the schema id ${newest.id}.`),
    topics.length > 0 && note('warn', `The schema validation of ${topics.join(', ')} accepts this subject. `
      + 'The ids of deleted versions still pass, but serializers no longer find those versions, and JSON without an id '
      + 'needs a version that is not deleted.'),
  ],
  request: (_, checked) => ['DELETE', withQuery(
    REGISTRY + url`/subjects/${subject}` + (version ? `/versions/${version}` : ''),
    { expectedId: checked?.newest.id })],
  done: () => {
    location.hash = version ? url`#/schemas/${subject}` : '#/schemas';
    return `Deleted ${version ? `version ${version}` : subject}.`;
  },
});
