/** Reads one entry, and writes it if it has not changed. */
import {callApi} from './api.js';
import {toPath} from './bytes.js';

/** Browsers remove the path segments . and .., so the request would go to another resource. */
export const isAddressable = (key) => !/^\.\.?$/.test(toPath(key));

const path = (keyspace, key) => `/v1/keyspaces/${encodeURIComponent(keyspace)}/entries/${toPath(key)}`;

/**
 * Returns `{bytes, tag, expiresAt}`, or null if the entry is absent. The expiry follows the
 * browser's clock, and is null if there is none. With the method HEAD, the bytes are empty.
 */
export async function readEntry(keyspace, key, method = 'GET') {
  try {
    const {headers, bytes} = await callApi(method, path(keyspace, key));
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
  callApi('HEAD', `${path(keyspace, key)}?timeout=1s`).then(() => false, (failure) => failure.status === 403);

/**
 * Returns `{tag, isAtomic}`, or null if the entry is not as expected. An eventual pool refuses
 * conditions, so there a read precedes an unconditional write, and `isAtomic` is false.
 *
 * @param ttl the expiry of a put, or null for a deletion
 */
async function writeIf(keyspace, key, expected, bytes, ttl) {
  const write = async (time, condition) => (await callApi(ttl === null ? 'DELETE' : 'PUT',
    path(keyspace, key) + (ttl === null ? '' : `?ttl=${time}`), condition, bytes)).headers.get('etag');
  try {
    try {
      return {tag: await write(ttl, expected ? {'if-match': expected.tag} : {'if-none-match': '*'}), isAtomic: true};
    } catch (failure) {
      if (failure.status !== 501) {
        throw failure;
      }
    }
    const found = await readEntry(keyspace, key, 'HEAD');
    return found?.tag !== expected?.tag ? null
      : {tag: await write(ttl === 'keep' ? timeLeft(found) : ttl, {}), isAtomic: false};
  } catch (failure) {
    if (failure.status === 412 || (failure.status === 404 && ttl === null)) {
      return null;
    }
    throw failure;
  }
}

/** An eventual pool cannot keep an expiry either. */
const timeLeft = ({expiresAt}) => expiresAt === null ? 'never' : `${Math.max(1, expiresAt - Date.now())}ms`;

/** Writes an entry if it is `expected`, which is null for an absent one. Returns as {@link writeIf} does. */
export const putEntry = writeIf;

/** Deletes an entry if it is `expected`. Returns as {@link writeIf} does. */
export const deleteEntry = (keyspace, key, expected) => writeIf(keyspace, key, expected, undefined, null);
