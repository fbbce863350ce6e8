// Actions on the schema registry.
import { call, url } from '../lib/api.js';
import { RawJson, pretty, stringify } from '../lib/json.js';
import { field } from '../ui/forms.js';
import { note } from '../ui/widgets.js';

export const REGISTRY = '/v1/schema-registry';
const LEVELS = [...['BACKWARD', 'FORWARD', 'FULL'].flatMap(level => [level, `${level}_TRANSITIVE`]), 'NONE'];

const bodyOf = ({ schemaType, schema, references }) =>
  ({ schemaType, schema, references: references && new RawJson(references) });

/** Registers a new subject, or a version that starts as a copy of `base`. */
export const register = base => ({
  title: base ? `New version of ${base.subject}` : 'Register a schema',
  submit: 'Register',
  fields: [
    field('subject', 'Subject', { value: base?.subject, placeholder: 'orders-value', half: true }),
    field('schemaType', 'Type', { value: base?.schemaType, choices: ['AVRO', 'JSON', 'PROTOBUF'], half: true }),
    field('schema', 'Schema', { value: base && pretty(base.schema), rows: 14 }),
    field('references', 'References', { value: stringify(base?.references), optional: true,
      placeholder: '[{"name": "Address", "subject": "address", "version": 1}]' }),
  ],
  request: values => ['POST', REGISTRY + url`/subjects/${values.subject}/versions`, bodyOf(values)],
  check: values =>
    call('POST', REGISTRY + url`/compatibility/subjects/${values.subject}/versions?verbose=true`, bodyOf(values)),
  preview: ({ is_compatible, messages }) => {
    if (is_compatible) return note('good', 'The schema is valid and compatible.');
    const reasons = messages.filter(message => !/^\{(oldSchema:|validateFields)/.test(message)).join('\n');
    throw new Error(`The schema is not compatible.\n${reasons}${reasons.includes('OPEN_CONTENT_MODEL')
      ? '\nUse "additionalProperties": false from the first version, or set compatibilityPolicy to LENIENT.' : ''}`);
  },
  done: ({ id }, { subject }) => {
    location.hash = url`#/schemas/${subject}`;
    return `Registered the schema with id ${id}.`;
  },
});

export const setCompatibility = (subject, value) => ({
  title: subject ? `Compatibility of ${subject}` : 'Default compatibility',
  submit: 'Save',
  about: 'BACKWARD: new consumers can read old records. FORWARD: old consumers can read new records. FULL: both. '
    + 'TRANSITIVE checks all earlier versions, not only the latest.',
  fields: [field('compatibility', 'Level', { value, choices: LEVELS })],
  request: body => ['PUT', REGISTRY + (subject ? url`/config/${subject}` : '/config'), body],
  done: ({ compatibility }) => `The compatibility is ${compatibility}.`,
});

export const deleteSchema = (subject, version) => ({
  title: `Delete ${version ? `version ${version} of ` : ''}${subject}`,
  about: 'This is a soft deletion: consumers can still decode existing records.',
  danger: true,
  confirm: subject,
  request: () => ['DELETE', REGISTRY + url`/subjects/${subject}` + (version ? `/versions/${version}` : '')],
  done: () => {
    location.hash = version ? url`#/schemas/${subject}` : '#/schemas';
    return `Deleted ${version ? `version ${version}` : subject}.`;
  },
});
