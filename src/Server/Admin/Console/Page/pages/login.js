import { fill, h } from '../lib/dom.js';
import { call, get, session } from '../lib/api.js';
import { field, fieldSet } from '../ui/forms.js';
import { note } from '../ui/widgets.js';

async function useToken({ token }) {
  const secure = location.protocol === 'https:' ? '; Secure' : '';
  document.cookie = `kraftsharp-token=${encodeURIComponent(token.trim())}; Path=/; SameSite=Strict${secure}`;
  if ((await get('/v1/session')).role !== 'none') return;
  await call('DELETE', '/v1/session');
  throw new Error('The token is wrong. Enter a secret from kraftsharp.admin.tokens, without the role before it.');
}

export function loginPage(onLogin) {
  const form = (text, logIn, ...inputs) => {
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
    session.accepts_password && form('Log in', body => call('POST', '/v1/session', body),
      field('username', 'User name', { autocomplete: 'username' }), field('password', 'Password', secret)),
    session.accepts_token && form('Use token', useToken, field('token', 'Admin token', secret)),
    !session.accepts_password && !session.accepts_token
      && note('warn', 'This endpoint needs a client certificate, or a password over HTTPS.'));
  queueMicrotask(() => page.querySelector('input')?.focus());
  return page;
}
