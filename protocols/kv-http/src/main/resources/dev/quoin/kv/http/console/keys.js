import {get} from './api.js';
import {fromJson, fromPath, shown, toPath} from './bytes.js';
import {byId, bytes as size, el, markCurrent, table} from './dom.js';
import {close, show} from './entry.js';
import {prefixQuery, shownKey} from './notation.js';

const PAGE = 50;
const PREVIEW = 120;
const TYPING_MILLIS = 200;

const {keyspace: choice, prefix} = byId('filter').elements;

/** The URLs of the visited pages; the last one is displayed. */
let pages = [];
let keyspace = '';
let opened = '';
let typing = 0;

const path = (name) => `/v1/keyspaces/${encodeURIComponent(name)}/entries`;
const link = (name, key) => `#keys/${encodeURIComponent(name)}/${key}`;

/** Shows a keyspace, and opens an entry if the URL also contains a key. */
export async function open(name, key) {
  opened = key ?? '';
  if (key) {
    show(decodeURIComponent(name), fromPath(key), list);
  } else {
    close();
  }
  try {
    const {keyspaces} = await get('/v1/keyspaces');
    const wanted = name ? decodeURIComponent(name) : keyspace || keyspaces[0] || 'default';
    const all = new Set([...keyspaces, wanted]);
    choice.replaceChildren(...Array.from(all, (each) => el('option', {}, each)));
    choice.value = wanted;
    if (wanted !== keyspace || pages.length === 0) {
      keyspace = wanted;
      await first();
    }
    byId('new-entry').disabled = false;
    mark();
  } catch (failure) {
    byId('entries').replaceChildren(el('p', {class: 'message bad'}, failure.message));
  }
}

function first() {
  pages = [`${path(keyspace)}?limit=${PAGE}&${prefixQuery(prefix.value)}`];
  return list();
}

/** Loads and displays the current page. */
async function list() {
  const entries = byId('entries');
  const wanted = pages.at(-1);
  try {
    const page = await get(wanted);
    if (wanted !== pages.at(-1)) {
      return;
    }
    entries.replaceChildren(page.entries.length === 0
      ? el('p', {class: 'hint'}, 'No matching keys.')
      : table(['key', 'value', 'size'], page.entries.map(row)));
    byId('page').textContent = pages.length > 1 || page.next ? `page ${pages.length}` : '';
    byId('previous').disabled = pages.length === 1;
    byId('next').disabled = !page.next;
    byId('next').onclick = () => {
      pages.push(page.next);
      list();
    };
    mark();
  } catch (failure) {
    entries.replaceChildren(el('p', {class: 'message bad'}, failure.message));
  }
}

function row(entry) {
  const key = fromJson(entry.key);
  const value = fromJson(entry.value);
  return [
    el('a', {href: link(keyspace, toPath(key)), class: 'key'}, shownKey(key) || '(empty)'),
    el('span', {class: 'preview'}, shown(value).slice(0, PREVIEW)),
    size(value.length),
  ];
}

function mark() {
  byId('entries').querySelectorAll('a').forEach((each) =>
    markCurrent(each, each.hash === link(keyspace, opened)));
}

byId('filter').addEventListener('submit', (event) => {
  event.preventDefault();
  first();
});
prefix.addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(first, TYPING_MILLIS);
});
choice.addEventListener('change', () => {
  location.hash = `#keys/${encodeURIComponent(choice.value)}`;
});
byId('previous').addEventListener('click', () => {
  pages.pop();
  list();
});
byId('new-entry').addEventListener('click', () => show(keyspace, null, list));
