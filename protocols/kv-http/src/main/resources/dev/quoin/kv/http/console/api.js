/** The HTTP client for the node that served this page. */

const STORAGE_KEY = 'quoin.authorization';
const TIMEOUT_MILLIS = 10_000;

/** An RFC 9457 problem response. The status is 0 if the node could not be reached. */
export class ApiError extends Error {
  constructor(status, problem) {
    super(problem.detail ?? `status ${status}`);
    this.status = status;
    this.code = problem.code;
    this.outcome = problem.outcome;
  }
}

let onUnauthorized = () => {};

/** Registers the callback that runs when the node requires authentication. */
export function onSignIn(task) {
  onUnauthorized = task;
}

export const isSignedIn = () => sessionStorage.getItem(STORAGE_KEY) !== null;

export function signOut() {
  sessionStorage.removeItem(STORAGE_KEY);
}

/** Checks the credentials with the node and stores them for later requests. */
export async function signIn(name, password, token) {
  const bytes = new TextEncoder().encode(`${name}:${password}`);
  const header = token ? `Bearer ${token}` : `Basic ${btoa(String.fromCharCode(...bytes))}`;
  await send('GET', '/v1/keyspaces', {authorization: header});
  sessionStorage.setItem(STORAGE_KEY, header);
}

async function send(method, path, headers, body) {
  let response;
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
  } catch {
    throw new ApiError(0, {detail: 'The node is not responding.'});
  }
  if (!response.ok) {
    const hasProblem = method !== 'HEAD'
      && response.headers.get('content-type')?.startsWith('application/problem+json');
    throw new ApiError(response.status, hasProblem ? await response.json() : {});
  }
  return response;
}

export async function callApi(method, path, headers = {}, body = undefined) {
  const stored = sessionStorage.getItem(STORAGE_KEY);
  try {
    return await send(method, path, stored ? {...headers, authorization: stored} : headers, body);
  } catch (failure) {
    if (failure.status === 401) {
      onUnauthorized();
    }
    throw failure;
  }
}

export async function get(path) {
  return (await callApi('GET', path)).json();
}
