/** Reads one entry, and writes it if it has not changed. */
import {ApiError, callApi, get} from './api.js';
import {toPath} from './bytes.js';

const UNIT_MILLIS = {ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000};

/** The keyspaces that have refused a conditional write, as those of an eventual pool do. */
const eventual = new Set();

/** Browsers remove the path segments . and .., so the request would go to another resource. */
export const isAddressable = (key) => !/^\.\.?$/.test(toPath(key));

function path(keyspace, key, parameters = {}) {
  const query = String(new URLSearchParams(parameters));
  return `/v1/keyspaces/${encodeURIComponent(keyspace)}/entries/${toPath(key)}${query && `?${query}`}`;
}

/**
 * Returns the failure to show for a keyspace that is not among the node's `keyspaces`, or else null.
 * The default keyspace cannot be dropped, but is listed only once it has been used.
 */
export const missingKeyspace = (keyspace, keyspaces) => keyspace === 'default' || keyspaces.includes(keyspace) ? null
  : new ApiError(404, {detail: `The keyspace ${keyspace} does not exist. It may have been dropped.`});

/** The node reads an absent keyspace as empty, and a put would create it with the default pool and route. */
async function requireKeyspace(keyspace) {
  const failure = missingKeyspace(keyspace, (await get('/v1/keyspaces')).keyspaces);
  if (failure !== null) {
    throw failure;
  }
}

/**
 * Returns `{bytes, tag, expiresAt}`, or null if the entry is absent. The expiry follows the
 * browser's clock, and is null if there is none. With the method HEAD, the bytes are empty.
 * Fails with the status 404 if the keyspace does not exist.
 */
export async function readEntry(keyspace, key, method = 'GET') {
  const {found} = await readLatest(keyspace, key, method);
  if (found === null) {
    await requireKeyspace(keyspace);
  }
  return found;
}

/**
 * In an eventual pool, one replica may lack even this page's last write, which would look like the
 * work of another client. So a majority answers if it can, and `hasQuorum` says whether it did.
 */
async function readLatest(keyspace, key, method) {
  if (eventual.has(keyspace)) {
    try {
      return {found: await read(method, path(keyspace, key, {consistency: 'quorum', timeout: '2s'})), hasQuorum: true};
    } catch (failure) {
      if (failure.status < 500) {
        throw failure;
      }
    }
  }
  return {found: await read(method, path(keyspace, key)), hasQuorum: false};
}

async function read(method, target) {
  try {
    const {headers, bytes} = await callApi(method, target);
    const expires = headers.get('quoin-expires');
    const ahead = Date.parse(headers.get('date')) - Date.now();
    return {bytes, tag: headers.get('etag'), expiresAt: expires === null ? null : Date.parse(expires) - ahead};
  } catch (failure) {
    if (failure.status === 404) {
      return null;
    }
    throw failure;
  }
}

/** Returns whether the node denies the user an entry. Any other failure says nothing about that. */
export const isForbidden = (keyspace, key) =>
  callApi('HEAD', path(keyspace, key, {timeout: '1s'})).then(() => false, (failure) => failure.status === 403);

/**
 * Returns `{tag, isAtomic}`, or null if the entry is not as expected. An eventual pool refuses
 * conditions, so there a read precedes an unconditional write, and `isAtomic` is false.
 *
 * @param ttl the expiry of a put, or null for a deletion
 */
async function writeIf(keyspace, key, expected, bytes, ttl) {
  const write = async (time, parameters, condition) => (await callApi(ttl === null ? 'DELETE' : 'PUT',
    path(keyspace, key, ttl === null ? parameters : {ttl: time, ...parameters}), condition, bytes)).headers.get('etag');
  try {
    try {
      const tag = await write(ttl, {}, expected ? {'if-match': expected.tag} : {'if-none-match': '*'});
      eventual.delete(keyspace);
      return {tag, isAtomic: true};
    } catch (failure) {
      if (failure.status !== 501) {
        throw failure;
      }
    }
    eventual.add(keyspace);
    const {found, hasQuorum} = await readLatest(keyspace, key, 'HEAD').catch(notWritten);
    // The next quorum read is sure to see only a strong write, but without a majority only a fast one succeeds.
    return found?.tag !== expected?.tag ? null
      : {tag: await write(ttl === 'keep' ? timeLeft(found) : ttl, {ack: hasQuorum ? 'strong' : 'fast'}, {}), isAtomic: false};
  } catch (failure) {
    if (failure.status === 412 || (failure.status === 404 && ttl === null)) {
      return null;
    }
    throw failure;
  }
}

/** Fails a write whose preceding read has failed. The write was never sent, so it is not in doubt. */
function notWritten(failure) {
  throw new ApiError(failure.status, {detail: failure.message, outcome: 'NOT_APPLIED'});
}

/** An eventual pool cannot keep an expiry either. */
const timeLeft = ({expiresAt}) => expiresAt === null ? 'never' : `${Math.max(1, expiresAt - Date.now())}ms`;

/**
 * Writes an entry if it is `expected`, which is null for an absent one. Returns as {@link writeIf}
 * does, with the `expiresAt` of the write. Fails with the status 404 if the keyspace does not exist.
 *
 * @param ttl keep, never, or a duration such as 90s
 */
export async function putEntry(keyspace, key, expected, bytes, ttl) {
  await requireKeyspace(keyspace).catch(notWritten);
  const written = await writeIf(keyspace, key, expected, bytes, ttl);
  return written && {...written, expiresAt: ttl === 'keep' ? expected.expiresAt : expiryAfter(ttl)};
}

function expiryAfter(ttl) {
  const [, number, unit] = ttl.match(/^(\d+)(\w+)$/) ?? [];
  return ttl === 'never' ? null : Date.now() + number * UNIT_MILLIS[unit];
}

/** Deletes an entry if it is `expected`. Returns as {@link writeIf} does. */
export const deleteEntry = (keyspace, key, expected) => writeIf(keyspace, key, expected, undefined, null);
