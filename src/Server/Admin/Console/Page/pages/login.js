import { fill, h } from '../lib/dom.js';
import { ask, session } from '../lib/api.js';
import { field, fieldSet } from '../ui/forms.js';
import { note } from '../ui/widgets.js';

const logIn = body => ask('POST', '/v1/session', body);

export function loginPage(onLogin) {
  const form = (text, ...inputs) => {
    const fields = fieldSet(inputs), status = h('div');
    const onsubmit = event => {
      event.preventDefault();
      fill(status);
      logIn(fields.read()).then(onLogin, error => fill(status, note('bad', error.message)));
    };
    return h('form', { onsubmit }, fields.element, status, h('button.primary', text));
  };
  const secret = { type: 'password', autocomplete: 'current-password' };
  const page = h('div.login', h('h1', 'Log in'),
    session.accepts_password && form('Log in',
      field('username', 'User name', { autocomplete: 'username' }), field('password', 'Password', secret)),
    session.accepts_token && form('Use token', field('token', 'Admin token', secret)),
    !session.accepts_password && !session.accepts_token
      && note('warn', 'This endpoint needs a client certificate, or a password over HTTPS.'));
  queueMicrotask(() => page.querySelector('input')?.focus());
  return page;
}
