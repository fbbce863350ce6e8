// Actions on users, ACLs, delegation tokens and quotas.
import { call, get, session, url, withQuery } from '../lib/api.js';
import { h } from '../lib/dom.js';
import { dateTime, plural, toBase64 } from '../lib/format.js';
import { openAction, openDialog } from '../ui/dialogs.js';
import { field, integer, list } from '../ui/forms.js';
import { button, code, copyButton, note, section } from '../ui/widgets.js';

export const QUOTAS = [['producer_byte_rate', 'Produce bytes/s'], ['consumer_byte_rate', 'Fetch bytes/s'],
  ['request_percentage', 'Request time %'], ['controller_mutation_rate', 'Mutations/s'],
  ['connection_creation_rate', 'Connections/s']];
const ENTITIES = [['user', 'User'], ['client-id', 'Client id'], ['ip', 'IP address']];
const DEFAULT_ENTITY = '<default>';
const OPERATIONS = ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS',
  'CLUSTER_ACTION', 'IDEMPOTENT_WRITE', 'CREATE_TOKENS', 'DESCRIBE_TOKENS', 'TWO_PHASE_COMMIT'];

const principalOf = name => name && (name.includes(':') ? name : `User:${name}`);
const aclOf = values =>
  ({ ...values, principal: principalOf(values.principal), resource_name: values.resource_name ?? 'kafka-cluster' });
const aclText = acl => `${acl.permission} ${acl.principal} to ${acl.operation} ${acl.resource_type} ${
  acl.pattern_type === 'PREFIXED' ? 'names that start with ' : ''}${acl.resource_name}, from host ${acl.host}.`;
const accessFields = choices => [
  field('principal', 'Principal', { placeholder: 'User:alice', half: true }),
  field('operation', 'Operation', { choices, half: true }),
  field('resource_type', 'Resource type',
    { choices: ['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER'], half: true }),
  field('resource_name', 'Resource name', { half: true, when: values => values.resource_type !== 'CLUSTER' }),
];

const newPassword = () => toBase64(crypto.getRandomValues(new Uint8Array(24))).replace(/[+/]/g, '');
const jaas = (name, password, more = '') => 'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule '
  + `required username=${JSON.stringify(name)} password=${JSON.stringify(password)}${more};`.replaceAll('\\', '\\\\');
const copyable = (title, text) => section([title, copyButton('Copy', () => text)], code(text));

/** Shows a generated password, and the configs with which clients log in. */
function showLogin({ name, generated, listeners, doubt }) {
  const isOwn = session.principal === `User:${name}`;
  const password = generated ?? 'PASSWORD', isScram = mechanism => mechanism.startsWith('SCRAM-');
  const listener = listeners.find(one => one.sasl_mechanisms.some(isScram));
  const common = listener && `bootstrap.servers=${listener.bootstrap_servers}\nsecurity.protocol=${
    listener.security_protocol}\nsasl.mechanism=${listener.sasl_mechanisms.findLast(isScram)}\n`;
  const dialog = openDialog(`Credentials of ${name}`, 'secret', doubt && note('bad', doubt),
    generated && [note('warn', 'Copy the password now. The console does not show it again.'),
      copyable('Password', generated)],
    isOwn && note('', 'This is your own user, so you must log in again with the new password.'),
    !listener ? note('warn', 'No listener offers SCRAM, so clients cannot authenticate with it yet.') : [
      copyable('KRaftSharp and librdkafka', `${common}sasl.username=${name}\nsasl.password=${password}`),
      h('p.soft', 'For SCRAM, librdkafka and the clients that are built on it need version 2.6.1 or later.'),
      copyable('Java', common + jaas(name, password)),
      listener.security_protocol === 'SASL_SSL' && h('p.soft', "Clients must also trust the brokers' certificates.")],
    h('div.footer', session.authorizer && !isOwn && button('Give permissions', () => {
      dialog.close();
      openAction({ submit: 'Create ACLs', ...createAcl(name) });
    }), button('Done', () => dialog.close(), 'primary')));
}

export const setPassword = user => ({
  title: user ? `Set the password of ${user}` : 'Create a user',
  about: 'Sets the credentials for SCRAM-SHA-256 and SCRAM-SHA-512. A PLAIN password of this user stays valid.',
  fields: [!user && field('name', 'Name'), field('password', 'Password',
    { type: 'password', autocomplete: 'new-password', optional: true, placeholder: 'Leave empty to generate one' })],
  run: async ({ name = user, password }) => {
    if (!user && (await get('/v1/users')).some(other => other.name === name)) {
      throw new Error(`User ${name} exists already.`);
    }
    const generated = password ? null : newPassword(), listeners = await get('/v1/client-listeners');
    try {
      await call('PUT', url`/v1/users/${name}`, { password: generated ?? password });
    } catch (error) {
      // Unless the node has rejected the request, the password may be stored, and nobody else knows it.
      if (!generated || error.status < 500) throw error;
      return { name, generated, listeners, doubt: `It is unknown whether this password was stored. ${error.message}` };
    }
    return { name, generated, listeners };
  },
  done: login => {
    showLogin(login);
    return !login.doubt && `Saved user ${login.name}.`;
  },
});

const removalNotes = ({ summary, failures, notes }) => [note(failures.length ? 'warn' : '', summary),
  failures.map(text => note('bad', text)), notes.map(text => h('p.soft', text))];

/** Without a `user`, the dialog asks for the name: a removal can be repeated, and not all users are in the list. */
export const removeUser = user => ({
  title: user ? `Remove user ${user}` : 'Remove a user',
  submit: 'Remove',
  about: 'Deletes the SCRAM credentials, expires the tokens, and ends the connections and console sessions.',
  danger: true,
  fields: [!user && field('name', 'Name')],
  request: ({ name = user }) => ['POST', url`/v1/users/${name}:remove`],
  command: ({ name = user }) => ['users', 'remove', name],
  preview: removalNotes,
  done: result => {
    if (!result.failures.length) return result.summary;
    openDialog('The removal is incomplete', '', removalNotes(result));
  },
});

const isSingle = ({ role }) => role === 'single';
const isProducer = ({ role }) => role === 'producer' || role === 'both';
const isConsumer = ({ role }) => role === 'consumer' || role === 'both';
const onlyIfSingle = item => ({ ...item, when: values => isSingle(values) && (item.when?.(values) ?? true) });
const resourcesOf = values => isSingle(values) ? [[values.resource_type, aclOf(values).resource_name]]
  : [['TOPIC', values.topic], ['GROUP', values.group], ['TRANSACTIONAL_ID', values.transactional_id]];
const [principalField, ...operationFields] = accessFields([...OPERATIONS, 'ALL']);

/** For a `user`, the form starts with the rights of a service. */
export const createAcl = user => ({
  title: 'Create ACLs',
  about: 'Give a client all that a producer or consumer needs, or allow or deny one operation.',
  fields: [
    { ...principalField, value: user && `User:${user}` },
    field('role', 'Permissions', { half: true, value: user && 'both', choices: [['single', 'One operation'],
      ['producer', 'Producer'], ['consumer', 'Consumer'], ['both', 'Producer and consumer']] }),
    ...operationFields.map(onlyIfSingle),
    onlyIfSingle(field('permission', 'Permission', { choices: ['ALLOW', 'DENY'], half: true })),
    field('topic', 'Topic', { half: true, when: values => !isSingle(values) }),
    field('group', 'Group', { half: true, when: isConsumer }),
    field('transactional_id', 'Transactional id',
      { half: true, optional: true, placeholder: 'None', when: isProducer }),
    field('pattern_type', 'Pattern', { choices: ['LITERAL', 'PREFIXED'], half: true }),
    field('host', 'Host', { value: '*', half: true }),
  ],
  request: values => ['POST', '/v1/acls', {
    principal: principalOf(values.principal),
    resources: resourcesOf(values).filter(([, name]) => name).map(([type, name]) => ({ type, name })),
    operations: values.operation && [values.operation], producer: isProducer(values), consumer: isConsumer(values),
    pattern_type: values.pattern_type, permission: values.permission, host: values.host,
  }],
  preview: ({ acls }) => note('', acls.map(acl => h('div', aclText(acl)))),
  done: ({ acls }) => `Created ${plural(acls.length, 'ACL')}.`,
});

export const deleteAcl = acl => ({
  title: 'Delete an ACL',
  danger: true,
  request: () => ['DELETE', url`~/acls` + new URL(acl.metadata.self).search],
  preview: ({ data }) => data.map(match => note('warn', aclText(match))),
  done: ({ data }) => `Deleted ${plural(data.length, 'ACL')}.`,
});

export const checkAccess = {
  title: 'Check access',
  submit: 'Done',
  fields: [...accessFields(OPERATIONS), field('host', 'Client IP address', { optional: true, placeholder: 'Yours' })],
  request: values => ['GET', withQuery('/v1/acls/check', aclOf(values))],
  preview: ({ allowed }) => allowed ? note('good', 'Allowed.') : note('warn', 'Denied.'),
  done: () => null,
};

export const createToken = {
  title: 'Create a delegation token',
  fields: [
    field('owner', 'Owner', { optional: true, placeholder: 'You', half: true }),
    field('lifetime', 'Maximum lifetime',
      { unit: 'delegation.token.max.lifetime.ms', optional: true, placeholder: 'Default, or 12h', half: true }),
    field('renewers', 'Renewers', { optional: true, placeholder: 'User:alice, User:bob' }),
  ],
  request: ({ owner, lifetime, renewers }) => ['POST', '/v1/tokens',
    { owner: principalOf(owner), renewers: list(renewers).map(principalOf),
      max_lifetime_ms: lifetime && integer('The lifetime', lifetime) }],
  done: token => {
    const config = jaas(token.token_id, token.hmac, ' tokenauth="true"');
    openDialog('New token', 'secret', note('warn', 'Copy the secret now. The console does not show it again.'),
      code(config), copyButton('Copy', () => config));
  },
};

export const renewToken = id => ({
  title: `Renew token ${id}`,
  request: () => ['POST', url`/v1/tokens/${id}:renew`],
  done: token => `The token expires at ${dateTime(token.expiry_ms)}.`,
});

export const expireToken = id => ({
  title: `Expire token ${id}`,
  about: 'Clients can no longer authenticate with it.',
  danger: true,
  request: () => ['DELETE', url`/v1/tokens/${id}`],
  done: () => 'The token has expired.',
});

export const entityText = entity =>
  Object.entries(entity).map(([type, name]) => `${type} ${name ?? DEFAULT_ENTITY}`).join(', ');

function quotaValue(label, text) {
  if (text && !/^\d+(\.\d+)?(e\+?\d+)?$/i.test(text)) throw new Error(`${label} must be a number, not "${text}".`);
  return text ? Number(text) : null;
}

// A limit that the user has not edited is left out, so that the form cannot undo a change that it has not shown.
const editedLimits = (quota, values) => Object.fromEntries(QUOTAS
  .filter(([name]) => (values[name] ?? '') !== String(quota?.values[name] ?? ''))
  .map(([name, label]) => [name, quotaValue(label, values[name])]));

export const setQuota = quota => ({
  title: quota ? `Quota of ${entityText(quota.entity)}` : 'Add a quota',
  submit: 'Save',
  about: quota ? 'Clear a field to remove its limit.'
    : `Name a user, a client id, both, or an IP address. ${DEFAULT_ENTITY} applies to all without their own quota.`,
  fields: [...quota ? [] : ENTITIES, ...QUOTAS].map(([name, label]) =>
    field(name, label, { value: quota?.values[name], optional: true, half: true,
      unit: name.endsWith('byte_rate') && name })),
  request: values => ['POST', '/v1/quotas:alter', {
    entity: quota?.entity
      ?? Object.fromEntries(ENTITIES.map(([type]) => [type, values[type] === DEFAULT_ENTITY ? null : values[type]])),
    values: editedLimits(quota, values),
  }],
  done: (_, values) => QUOTAS.some(([name]) => values[name]) ? 'Saved the quota.' : 'Removed the quota.',
});
