/** Reads and conditionally writes one entry. */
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

/** Returns the response, or null if the entry is not as expected. */
async function writeIf(expected, method, target, bytes) {
  try {
    return await callApi(method, target, expected ? {'if-match': expected.tag} : {'if-none-match': '*'}, bytes);
  } catch (failure) {
    if (failure.status === 412 || (failure.status === 404 && method === 'DELETE')) {
      return null;
    }
    throw failure;
  }
}

/** Returns the entry's new tag, or null if it is not `expected`, which is null for an absent one. */
export async function putEntry(keyspace, key, expected, bytes, ttl) {
  return (await writeIf(expected, 'PUT', `${path(keyspace, key)}?ttl=${ttl}`, bytes))?.headers.get('etag') ?? null;
}

/** Returns whether the entry was as expected, and so has been deleted. */
export async function deleteEntry(keyspace, key, expected) {
  return await writeIf(expected, 'DELETE', path(keyspace, key)) !== null;
}
