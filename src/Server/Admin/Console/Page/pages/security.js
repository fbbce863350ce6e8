// Users, ACLs, delegation tokens and quotas.
import { h } from '../lib/dom.js';
import { get, getAll, session, url } from '../lib/api.js';
import { dateTime, exact } from '../lib/format.js';
import { actionButton, clusterButton, clusterConfigButton, openAction } from '../ui/dialogs.js';
import { LIST_QUERY, pagedTable } from '../ui/lists.js';
import { button, empty, hint, note, pill, soft, toolbar } from '../ui/widgets.js';
import * as actions from '../actions/security.js';

/** `textOf` returns the text of a row that the filter searches. */
const list = (view, noun, load, textOf, buttons, columns) => [
  toolbar(view.filter(`Filter ${noun}`), h('div.row.end', buttons)),
  view.panel(load, rows =>
    pagedTable(view, noun, columns, rows.filter(row => view.matches(textOf(row))), `No ${noun}.`, textOf),
  { watch: LIST_QUERY, events: ['committed'] }),
];

const users = view => [
  hint('These users authenticate with SCRAM. Users of PLAIN, OAuth, Kerberos and certificates are defined elsewhere.'),
  !session.login_required && note('warn', 'This node has no SASL listener, so clients connect without authentication.'),
  list(view, 'users', () => get('/v1/users'), user => user.name,
    [clusterButton('Remove by name', actions.removeUser()),
      clusterButton('Create user', actions.setPassword(), 'primary')], [
      ['Name', user => user.name, 'grow'],
      ['Mechanisms', user => user.credentials.map(({ mechanism }) => [pill(mechanism), ' ']), 'wide'],
      ['', ({ name }) => [h('a.button', { href: url`#/security/acls?filter=User:${name}` }, 'ACLs'),
        clusterButton('Set password', actions.setPassword(name)), clusterButton('Remove', actions.removeUser(name))]],
    ]),
];

const aclText = acl => [acl.principal, acl.permission, acl.operation,
  acl.resource_type, acl.resource_name, acl.pattern_type, acl.host].join(' ');

const acls = view => !session.authorizer
  ? empty('ACLs are off, so every client has all permissions. Set authorizer.class.name on all nodes to use them.') : [
    hint('An ACL allows or denies one operation on a resource. DENY overrides ALLOW, and super users need no ACL.'),
    h('div.cards', list(view, 'ACLs', () => getAll(url`~/acls?page_size=10000`), aclText, [
      button('Check access', () => openAction(actions.checkAccess)),
      clusterButton('Create ACL', actions.createAcl(), 'primary'),
    ], [
      ['Principal', acl => acl.principal, 'wrap'],
      ['Permission', acl => pill(acl.permission, acl.permission === 'DENY' ? 'bad' : 'good')],
      ['Operation', acl => acl.operation],
      ['Resource', acl => [h('span.soft.nowrap', acl.resource_type), ` ${acl.resource_name} `,
        acl.pattern_type === 'PREFIXED' && pill('Prefix'), acl.warnings?.map(text => note('warn', text))], 'wrap'],
      ['Host', acl => acl.host], ['', acl => clusterButton('Delete', actions.deleteAcl(acl))],
    ])),
  ];

const tokens = view => [
  hint('A delegation token lets a job authenticate as its owner for a limited time, without the password.'),
  list(view, 'tokens', () => get('/v1/tokens'), token => `${token.token_id} ${token.owner}`,
    actionButton('Create token', actions.createToken, 'primary'), [
      ['Token id', token => token.token_id, 'mono'], ['Owner', token => token.owner],
      ['Renewers', token => token.renewers.join(', ') || '–', 'wrap.wide'],
      ['Expires', token => dateTime(token.expiry_ms)], ['Renewable until', token => dateTime(token.max_ms), 'wide'],
      ['', ({ token_id: id }) =>
        [actionButton('Renew', actions.renewToken(id)), actionButton('Expire', actions.expireToken(id))]],
    ]),
];

const quotaLines = quota => actions.QUOTAS.filter(([name]) => quota.values[name] != null)
  .map(([name, title]) => h('div.soft.narrow', `${title}: ${exact(quota.values[name])}`));

export const quotas = view => [
  hint('A quota applies on each broker. A client that exceeds it is throttled.'),
  list(view, 'quotas', () => get('/v1/quotas'), quota => actions.entityText(quota.entity),
    clusterConfigButton('Add quota', actions.setQuota(), 'primary'), [
      ['Applies to', quota => [actions.entityText(quota.entity), quotaLines(quota)], 'wrap'],
      ...actions.QUOTAS.map(([name, title]) => [title, quota => exact(quota.values[name]), 'num.wide']),
      ['', quota => clusterConfigButton('Edit', actions.setQuota(quota))],
    ]),
];

export const securityPage = (view, tab) =>
  view.tabs('#/security', tab, { Users: users, ACLs: acls, Tokens: tokens });
