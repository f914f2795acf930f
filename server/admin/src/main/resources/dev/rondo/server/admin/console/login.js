import {logIn} from './api.js';
import {h, render} from './dom.js';
import {notice} from './parts.js';

export function loginPage(session, done) {
  return h('div.card.login', h('h1', 'Log in'),
    session.whyEnded && notice('warning', session.whyEnded),
    session.takesPassword ? form(done) : needsTls(session));
}

function form(done) {
  async function submit(event) {
    event.preventDefault();
    const {user, password} = event.target.elements;
    try {
      await logIn(user.value, password.value);
      done();
    } catch (failure) {
      render(document.getElementById('refusal'), notice('critical', failure.message));
      password.select();
    }
  }
  return h('form', {method: 'post', onsubmit: submit},
    h('p', 'Log in with the same credentials as a client. The console is read-only and never shows values.'),
    h('label', 'User', h('input', {name: 'user', placeholder: 'default', autocomplete: 'username', autocapitalize: 'none', autofocus: ''})),
    h('label', 'Password', h('input', {name: 'password', type: 'password', autocomplete: 'current-password'})),
    h('div', {id: 'refusal', 'data-own': ''}),
    h('button', 'Log in'));
}

function needsTls({tlsPort}) {
  const address = `https://${location.hostname}:${tlsPort}/`;
  return [
    h('p', 'Clients of this cluster use TLS, so the console accepts passwords only over TLS.'),
    tlsPort
      ? h('p', 'Continue at ', h('a', {href: address}, address))
      : h('p', 'Set ', h('code', 'console-tls-port'), ' on the node. Metrics and probes keep their current port.'),
  ];
}
