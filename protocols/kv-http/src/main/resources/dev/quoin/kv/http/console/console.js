/** The entry point: routing between views, sign-in and the connection indicator. */
import {callApi, Latest, onSignIn, signInWithPassword, signInWithToken, signOut, user} from './api.js';
import * as cluster from './cluster.js';
import {byId, clock, confirm, markCurrent} from './dom.js';
import * as keys from './keys.js';

const PERIOD_MILLIS = 2_000;
const VIEWS = ['cluster', 'keys', 'sign-in'];

const form = byId('sign-in-view').querySelector('form');
const polls = new Latest();

let view = '';
let timer = 0;
let mayViewCluster = true;

/** When the node last responded, and whether it has failed to since. */
let heardAt = null;
let isStale = false;

/** The user whose place and unsaved text the Keys view holds. It outlasts a sign-in that ends. */
let owner = user();

function show(next) {
  view = next;
  VIEWS.forEach((name) => {
    byId(`${name}-view`).hidden = name !== next;
  });
  document.querySelectorAll('nav a').forEach((link) => markCurrent(link, link.hash === `#${next}`));
  byId('link').hidden = next === 'sign-in';
  byId('sign-out').hidden = user() === null;
}

/** Marks the view as stale after a failure, and as current otherwise. */
function showConnection(failure = null) {
  const responds = failure === null;
  const hasReturned = responds && isStale;
  isStale = !responds;
  heardAt = responds ? Date.now() : heardAt;
  setText('link', responds ? 'connected' : 'not responding');
  setText('stale', responds ? '' : `${cluster.servingNode()} is not responding`
    + `${failure.status === 0 ? '' : ` (${failure.message})`}. Retrying…`
    + (heardAt === null ? '' : ` This view is from ${clock(heardAt)} or earlier.`));
  document.body.classList.toggle('stale', isStale);
  if (hasReturned && view === 'keys') {
    keys.refresh();
  }
}

/** A screen reader announces every write to a status, even of the same text. */
function setText(id, text) {
  if (byId(id).textContent !== text) {
    byId(id).textContent = text;
  }
}

/** Fails if the node is down or the sign-in has ended. Returns whether the user may still read the Keys view. */
async function checkAccess() {
  if (user() === null) {
    await callApi('GET', '/livez');
    return true;
  }
  await callApi('GET', '/v1/keyspaces');
  // The token of a removed user stays valid, but loses its rights.
  return view !== 'keys' || keys.isStillReadable();
}

/** Refreshes the cluster view. In other views, in a hidden tab or without permission, only checks access. */
async function tick() {
  clearTimeout(timer);
  if (view !== 'sign-in' && (!document.hidden || user() !== null)) {
    const showsCluster = view === 'cluster' && mayViewCluster && !document.hidden;
    await polls.run(showsCluster ? cluster.read : checkAccess, (result) => {
      showConnection();
      if (showsCluster) {
        cluster.show(result);
      } else if (!result) {
        endSignIn('you may no longer read these entries');
      } else if (view === 'keys') {
        keys.retry();
      }
    }, pollFailed);
  }
  clearTimeout(timer);
  timer = polls.isInFlight ? 0 : setTimeout(tick, PERIOD_MILLIS);
}

function pollFailed(failure) {
  if (failure.status !== 403) {
    showConnection(failure);
    cluster.showSilence();
    return;
  }
  showConnection();
  mayViewCluster = false;
  cluster.showRefusal();
  if (location.hash === '') {
    location.replace('#keys');
  }
}

function route() {
  // The next person at this tab must not reach the unsaved text of the last.
  if (view === 'sign-in' && user() === null) {
    return;
  }
  const [next, ...rest] = location.hash.slice(1).split('/');
  show(next === 'keys' ? 'keys' : 'cluster');
  if (view === 'keys') {
    keys.open(...rest);
  }
  tick();
}

/** Takes all data off the page, and asks for credentials. */
function showSignIn(message) {
  signOut();
  polls.cancel();
  cluster.clear();
  keys.clear();
  document.querySelector('dialog')?.close();
  form.querySelector('.message').textContent = message;
  show('sign-in');
  // The form does not poll, so the banner of an earlier outage would stay.
  showConnection();
  form.querySelector('input').focus();
}

/** Drops what the page has kept for a user. The address may name one of their keys. */
function forgetOwner() {
  keys.forget();
  history.replaceState(null, '', location.pathname);
  owner = null;
}

function endSignIn(reason) {
  if (view !== 'sign-in') {
    showSignIn(reason === null ? '' : `Your sign-in has ended: ${reason}.`
      + (keys.hasUnsaved() ? ' Sign in as the same user to keep your unsaved changes.' : ''));
  }
}

onSignIn(endSignIn);

// The token would take precedence over the password that the user has just typed.
form.elements.password.addEventListener('input', () => {
  form.elements.token.value = '';
});

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  const {name, password, token} = form.elements;
  const message = form.querySelector('.message');
  const button = form.querySelector('[type=submit]');
  message.textContent = '';
  button.disabled = true;
  try {
    await (form.querySelector('details').open && token.value !== ''
      ? signInWithToken(token.value.trim())
      : signInWithPassword(name.value, password.value));
  } catch (failure) {
    message.textContent = failure.message;
    if (!failure.isTransient) {
      token.value = '';
    }
    return;
  } finally {
    button.disabled = false;
  }
  if (owner !== null && owner !== user()) {
    forgetOwner();
  }
  owner = user();
  form.reset();
  mayViewCluster = true;
  route();
});

byId('sign-out').addEventListener('click', async () => {
  if (!keys.hasUnsaved() || await confirm('Sign out, and discard your unsaved changes?', 'Discard')) {
    showSignIn('');
    forgetOwner();
  }
});

// The second click of a double click would repeat the action, or hit what has taken its place.
addEventListener('click', (event) => {
  if (event.detail === 2 && event.target.closest('a, button')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, {capture: true});

addEventListener('beforeunload', (event) => {
  if (keys.hasUnsaved()) {
    event.preventDefault();
  }
});
addEventListener('hashchange', route);
document.addEventListener('visibilitychange', tick);
route();
