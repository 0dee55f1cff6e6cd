/** The list of a keyspace's entries, one page at a time. */
import {get, Latest, user} from './api.js';
import {fromJson, shown, toPath} from './bytes.js';
import {byId, bytes as size, el, markCurrent, replace, table} from './dom.js';
import {prefixQueries, shortKey} from './notation.js';
import {missingKeyspace} from './stored.js';

const PAGE = 50;
const PREVIEW = 120;
const TYPING_MILLIS = 200;
const STORAGE_KEY = 'quoin.place';

/** The keyspaces that Quoin keeps for itself, which are no place to start. */
const INTERNAL = /^(_|quoin\.|locks$)/;

const ESCAPES = String.raw` In a prefix, \\ is one backslash, and \xff is a byte in hexadecimal.`;

const {keyspace: choice, prefix} = byId('filter').elements;
const reads = new Latest();

/**
 * What the list shows, or is about to: `{user, keyspace, prefix, pages}`. A page is the paths of the
 * scans that remain at its start. `pages` has those up to the current one, except the first.
 */
let place = JSON.parse(sessionStorage.getItem(STORAGE_KEY));

/** The page after the one on the screen. It is empty at the end, and until that one has arrived. */
let nextPage = [];

/** What the last read has put on the screen: `{entries}`, `{failure}` or neither. */
let outcome = {};

let markedAddress = null;
let typing = 0;

export const link = (keyspace, key) => `#keys/${encodeURIComponent(keyspace)}${key ? `/${key}` : ''}`;

/** Shows a keyspace where the user left it. Without a name, it is the last or the first one. */
export function open(keyspace) {
  const last = place?.user === user() ? place : {user: user(), keyspace: null, prefix: '', pages: []};
  prefix.value = typing === 0 ? last.prefix : prefix.value;
  moveTo(keyspace === null || keyspace === last.keyspace ? last : {...last, keyspace, pages: []});
}

/** Replaces the rows at once if they are those of another keyspace, because their links would mislead. */
function moveTo(next) {
  if (next.keyspace !== place?.keyspace) {
    outcome = {};
    byId('entries').replaceChildren();
    byId('new-entry').disabled = true;
  }
  place = next;
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(place));
  refresh();
}

/** Reads the current page again. */
export function refresh() {
  nextPage = [];
  byId('entries').setAttribute('aria-busy', 'true');
  reads.run(() => read(place), show, (failure) => show({failure}));
}

/** Reads the page again if the last attempt has failed for a reason that may have passed. */
export function retry() {
  if (outcome.failure?.isTransient && !reads.isInFlight) {
    refresh();
  }
}

/** Returns `{keyspace, key}` of the first row, or null. */
export const firstEntry = () =>
  outcome.entries?.length > 0 ? {keyspace: place.keyspace, key: fromJson(outcome.entries[0].key)} : null;

/** Without a wanted keyspace, reads the first one that the user may read, or else reports the first denial. */
async function read(wanted) {
  const {keyspaces} = await get('/v1/keyspaces');
  const [first = 'default', ...others] =
    wanted.keyspace === null ? keyspaces.filter((name) => !INTERNAL.test(name)) : [wanted.keyspace];
  const page = await readPage(first, wanted);
  for (const keyspace of page.failure?.status === 403 ? others : []) {
    const other = await readPage(keyspace, wanted);
    if (other.failure?.status !== 403) {
      return {keyspaces, ...other};
    }
  }
  return {keyspaces, ...page, failure: page.entries?.length === 0 ? missingKeyspace(first, keyspaces) : page.failure};
}

async function readPage(keyspace, wanted) {
  const scans = wanted.pages.at(-1) ?? prefixQueries(wanted.prefix).map((query) =>
    `/v1/keyspaces/${encodeURIComponent(keyspace)}/entries?limit=${PAGE}&${query}`);
  return {keyspace, ...await scan(scans).catch((failure) => ({failure}))};
}

/** Reads a page from the first scans, and returns it with the scans that remain. */
async function scan([path, ...others]) {
  const page = await get(path);
  if (page.next || others.length === 0) {
    return {entries: page.entries, rest: page.next ? [page.next, ...others] : []};
  }
  // A grant may cover only the first of the ranges.
  const more = await scan(others).catch((failure) =>
    failure.status === 403 ? {entries: [], rest: []} : Promise.reject(failure));
  return {entries: [...page.entries, ...more.entries], rest: more.rest};
}

function show({keyspaces, keyspace, entries, rest = [], failure}) {
  // The entries of the last page may have been deleted.
  if (entries?.length === 0 && rest.length === 0 && place.pages.length > 0) {
    moveTo({...place, pages: place.pages.slice(0, -1)});
    return;
  }
  outcome = {entries, failure};
  if (keyspaces !== undefined) {
    place = {...place, keyspace};
    replace(choice, Array.from(new Set([...keyspaces, keyspace]), (name) => el('option', {}, name)));
    choice.value = keyspace;
    byId('new-entry').disabled = missingKeyspace(keyspace, keyspaces) !== null;
  }
  nextPage = rest;
  byId('entries').removeAttribute('aria-busy');
  replace(byId('entries'), failure ? problem(failure)
    : entries.length === 0 ? el('p', {class: 'hint'}, 'No matching keys.', place.prefix.includes('\\') ? ESCAPES : null)
      : table(['key', 'value', 'size'], entries.map(row)));
  byId('page').textContent = place.pages.length + rest.length > 0 ? `page ${place.pages.length + 1}` : '';
  enablePager(place.pages.length > 0, rest.length > 0);
}

/** A disabled button would lose the focus on the first or last page, so these are only marked as such. */
function enablePager(hasPrevious, hasNext) {
  byId('previous').setAttribute('aria-disabled', String(!hasPrevious));
  byId('next').setAttribute('aria-disabled', String(!hasNext));
}

function problem(failure) {
  return el('p', {class: 'message bad'}, failure.message,
    failure.status === 403 ? '. If your grant covers a prefix, type it under "Key prefix".' : null);
}

function row(entry) {
  const key = fromJson(entry.key);
  const value = fromJson(entry.value);
  const href = link(place.keyspace, toPath(key));
  return [
    el('a', {href, class: 'key', 'aria-current': href === markedAddress && 'true'}, shortKey(key)),
    el('span', {class: 'preview'}, shown(value, PREVIEW)),
    size(value.length),
  ];
}

/** Highlights the row of the entry that is open. */
export function mark(address) {
  markedAddress = address;
  byId('entries').querySelectorAll('a').forEach((each) => markCurrent(each, each.hash === address));
}

/** Moves the focus to the row of the entry that is open, or else to the filter. */
export function focus() {
  (byId('entries').querySelector('[aria-current]') ?? prefix).focus();
}

/** Takes all data off the page. */
export function clear() {
  outcome = {};
  reads.cancel();
  stopTyping();
  [byId('entries'), byId('page'), choice].forEach((element) => element.replaceChildren());
  enablePager(false, false);
  byId('new-entry').disabled = true;
  prefix.value = '';
}

export function forget() {
  place = null;
  sessionStorage.removeItem(STORAGE_KEY);
}

function stopTyping() {
  clearTimeout(typing);
  typing = 0;
}

function filter() {
  stopTyping();
  moveTo({...place, prefix: prefix.value, pages: []});
}

/** Ignores a click while a page is on its way, because it was meant for the page on the screen. */
function turnTo(pages, button) {
  if (!reads.isInFlight && button.getAttribute('aria-disabled') === 'false') {
    moveTo({...place, pages});
    scrollTo(0, 0);
  }
}

byId('filter').addEventListener('submit', (event) => {
  event.preventDefault();
  filter();
});
prefix.addEventListener('input', () => {
  stopTyping();
  typing = setTimeout(filter, TYPING_MILLIS);
});
choice.addEventListener('change', () => {
  location.hash = link(choice.value);
});
byId('previous').addEventListener('click', ({target}) => turnTo(place.pages.slice(0, -1), target));
byId('next').addEventListener('click', ({target}) => turnTo([...place.pages, nextPage], target));
