/** The HTTP client for the node that served this page, and the user whom it speaks for. */
import {fromJson, fromText, toText} from './bytes.js';

const STORAGE_KEY = 'quoin.login';
const TIMEOUT_MILLIS = 10_000;

/** An RFC 9457 problem response. The status is 0 if no usable response arrived. */
export class ApiError extends Error {
  constructor(status, problem) {
    super(problem.detail ?? `status ${status}`);
    this.status = status;
    this.outcome = problem.outcome;
  }

  /** Whether the same request may succeed later. */
  get isTransient() {
    return this.status === 0 || (this.status >= 500 && this.status !== 501);
  }

  /** Whether a write that failed in this way may have been applied. A proxy reports no outcome. */
  get isInDoubt() {
    return this.outcome === undefined
      ? this.status === 0 || this.status >= 500
      : this.outcome !== 'NOT_APPLIED';
  }
}

/** Runs reads of which only the latest matters. */
export class Latest {
  #current = null;

  get isInFlight() {
    return this.#current !== null;
  }

  /** Passes the result of `read` to `show`, or its failure to `fail`, unless it has been superseded. */
  async run(read, show, fail) {
    const request = this.#current = {};
    const finish = await read().then((result) => () => show(result), (failure) => () => fail(failure));
    if (this.#current === request) {
      this.#current = null;
      finish();
    }
  }

  /** Discards the response of the read in flight. */
  cancel() {
    this.#current = null;
  }
}

let onUnauthorized = () => {};

/** Registers the callback that runs when the node requires a sign-in. It gets the reason if one has ended. */
export function onSignIn(task) {
  onUnauthorized = task;
}

const login = () => JSON.parse(sessionStorage.getItem(STORAGE_KEY));

/** Identifies the user who is signed in, whatever the credentials. Returns null if there is none. */
export const user = () => login()?.user ?? null;

export function signOut() {
  sessionStorage.removeItem(STORAGE_KEY);
}

export async function signInWithPassword(name, password) {
  const header = `Basic ${btoa(String.fromCharCode(...fromText(`${name}:${password}`)))}`;
  await check(header);
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify({header, user: JSON.stringify([name])}));
}

export async function signInWithToken(token) {
  if (!/^[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) {
    throw new Error('This is not a token. Paste all of it, and nothing else.');
  }
  const header = `Bearer ${token}`;
  await check(header);
  // The node has verified the claims.
  const claims = JSON.parse(toText(fromJson({base64: token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')})));
  // A token of kv names the same user as a password does. A provider's subject of that name is another person.
  const isLocal = claims.iss === 'quoin' || claims.quoin_user === true;
  const identity = isLocal ? [claims.sub] : [claims.iss, claims.sub];
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify({header, user: JSON.stringify(identity)}));
}

const check = (authorization) => send('GET', '/v1/keyspaces', {authorization});

async function send(method, path, headers, body) {
  let response;
  let bytes;
  try {
    response = await fetch(path.replace(/^\//, ''), {
      method,
      headers,
      body,
      cache: 'no-store',
      // Otherwise a 401 would make the browser show its own login dialog.
      credentials: 'omit',
      signal: AbortSignal.timeout(TIMEOUT_MILLIS),
    });
    bytes = new Uint8Array(await response.arrayBuffer());
  } catch {
    throw new ApiError(0, {detail: 'The node is not responding.'});
  }
  if (!response.ok) {
    const hasProblem = method !== 'HEAD'
      && response.headers.get('content-type')?.startsWith('application/problem+json');
    throw new ApiError(response.status, hasProblem ? parse(bytes) : {});
  }
  return {headers: response.headers, bytes};
}

const parse = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/** Returns the headers and the body of a response. One that belongs to an earlier sign-in is discarded. */
export async function callApi(method, path, headers = {}, body = undefined) {
  const authorization = login()?.header;
  const [{value, reason}] = await Promise.allSettled([
    send(method, path, authorization ? {...headers, authorization} : headers, body)]);
  if (authorization !== login()?.header && reason?.status !== 401) {
    throw new ApiError(0, {detail: 'The sign-in ended during the request.'});
  }
  if (reason?.status === 401 && authorization === login()?.header) {
    onUnauthorized(authorization ? reason.message : null);
  }
  if (reason) {
    throw reason;
  }
  return value;
}

export async function get(path) {
  return parse((await callApi('GET', path)).bytes);
}
