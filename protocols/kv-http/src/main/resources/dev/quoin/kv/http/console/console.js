/** The entry point: routing between views, sign-in and the connection indicator. */
import {callApi, isSignedIn, onSignIn, signIn, signOut} from './api.js';
import {refresh} from './cluster.js';
import {byId, markCurrent} from './dom.js';
import {open} from './keys.js';

const PERIOD_MILLIS = 2_000;
const VIEWS = ['cluster', 'keys', 'sign-in'];

let view = '';
let timer = 0;
let mayViewCluster = true;

function show(next) {
  view = next;
  VIEWS.forEach((name) => {
    byId(`${name}-view`).hidden = name !== next;
  });
  document.querySelectorAll('nav a').forEach((link) => markCurrent(link, link.hash === `#${next}`));
  byId('sign-out').hidden = !isSignedIn();
}

function showStatus(text, isHealthy) {
  const link = byId('link');
  if (link.textContent !== text) {
    link.textContent = text;
  }
  link.classList.toggle('bad', !isHealthy);
}

/** Refreshes the cluster view. In other views, or without permission, only checks liveness. */
async function tick() {
  clearTimeout(timer);
  if (!document.hidden && view !== 'sign-in') {
    try {
      await (view === 'cluster' && mayViewCluster ? refresh() : callApi('GET', '/livez'));
      showStatus('connected', true);
    } catch (failure) {
      showStatus(failure.status === 0 ? 'The node is not responding. Retrying…' : 'connected',
        failure.status !== 0);
      mayViewCluster &&= failure.status !== 403;
      if (failure.status !== 0) {
        byId('summary').textContent = failure.message;
      }
    }
  }
  clearTimeout(timer);
  timer = setTimeout(tick, PERIOD_MILLIS);
}

function route() {
  const [next, ...rest] = location.hash.slice(1).split('/');
  show(next === 'keys' ? 'keys' : 'cluster');
  if (view === 'keys') {
    open(...rest);
  }
  tick();
}

onSignIn(() => {
  if (view !== 'sign-in') {
    signOut();
    show('sign-in');
    byId('sign-in-view').querySelector('input').focus();
  }
});

byId('sign-in-view').querySelector('form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const form = event.target;
  const message = form.querySelector('.message');
  message.textContent = '';
  try {
    await signIn(form.elements.name.value, form.elements.password.value, form.elements.token.value);
    form.reset();
    mayViewCluster = true;
    route();
  } catch (failure) {
    message.textContent = failure.message;
  }
});

byId('sign-out').addEventListener('click', () => {
  signOut();
  location.reload();
});

addEventListener('hashchange', route);
document.addEventListener('visibilitychange', tick);
route();
