/** The Keys view: a list, and the editors of the entry that is open and of those that are unsaved. */
import {fromPath, toPath} from './bytes.js';
import {byId, el, replace} from './dom.js';
import {Editor} from './entry.js';
import * as list from './list.js';
import {shortKey} from './notation.js';
import {isAddressable, isForbidden} from './stored.js';

/** Stands for the key of a new entry in an address. No encoded key has this character. */
const NEW = '+';

const panel = byId('entry');

/** The editor on the screen, and every other one that has unsaved text or a write in flight. */
const editors = new Set();
let current = null;

const addressOf = ({keyspace, key}) => list.link(keyspace, key === null ? NEW : toPath(key));

/** Shows a keyspace, and opens an entry if the address also has a key. */
export function open(name, key) {
  const keyspace = name ? new TextDecoder().decode(fromPath(name)) : null;
  display(key ? editorOf(keyspace, key === NEW ? null : fromPath(key)) : null);
  list.open(keyspace);
}

function editorOf(keyspace, key) {
  const address = addressOf({keyspace, key});
  const found = Array.from(editors).findLast((each) => addressOf(each) === address);
  const editor = found ?? new Editor(keyspace, key, {changed, written});
  editors.add(editor);
  editor.refresh();
  return editor;
}

function display(editor) {
  current = editor;
  const content = editor?.element ?? el('p', {class: 'hint'}, 'Select a key to see its value.');
  if (!content.isConnected) {
    panel.replaceChildren(content);
    editor?.focus();
  }
  changed();
}

/** Brings the rest of the view in line with the editors. */
function changed() {
  for (const editor of editors) {
    // A new entry that has been saved replaces an earlier editor of its key.
    if (editor !== current && (!editor.isUnsaved || (current !== null && addressOf(editor) === addressOf(current)))) {
      editors.delete(editor);
    }
  }
  // A new entry gets its own address once it is saved.
  if (current?.key && location.hash === list.link(current.keyspace, NEW)) {
    history.replaceState(null, '', addressOf(current));
  }
  list.mark(current && addressOf(current));
  const others = Array.from(editors).filter((editor) => editor !== current && !byId('keys-view').hidden);
  replace(byId('unsaved'), others.map((editor) => el('li', {}, 'Not saved: ',
    el('a', {href: addressOf(editor), class: 'key'}, editor.key ? shortKey(editor.key) : 'a new entry'),
    ` in ${editor.keyspace}`)));
}

function written() {
  if (!byId('keys-view').hidden) {
    list.refresh();
  }
}

/** Reads the list and the open entry again. Unsaved text stays. */
export function refresh() {
  current?.refresh();
  list.refresh();
}

/** Repeats the reads that have failed for a reason that may have passed. */
export function retry() {
  current?.retry();
  list.retry();
}

/** Returns false if the node now denies the open entry, or else the first one of the list. */
export async function isStillReadable() {
  const shown = current?.hasReadValue ? current : list.firstEntry();
  return shown === null || !isAddressable(shown.key) || !await isForbidden(shown.keyspace, shown.key);
}

export const hasUnsaved = () => Array.from(editors).some((editor) => editor.isUnsaved);

/** Takes all data off the page, but remembers the unsaved text and the place in the list. */
export function clear() {
  display(null);
  byId('unsaved').replaceChildren();
  list.clear();
}

/** Drops what {@link clear} remembers. */
export function forget() {
  editors.clear();
  list.forget();
}

// A link to the current address causes no navigation.
byId('entries').addEventListener('click', (event) => {
  if (event.target.closest('a')?.hash === location.hash) {
    refresh();
    current.focus();
  }
});
panel.addEventListener('keydown', (event) => {
  if (event.key === 'Escape') {
    list.focus();
  }
});
byId('refresh').addEventListener('click', refresh);
byId('new-entry').addEventListener('click', () => {
  location.hash = list.link(byId('filter').elements.keyspace.value, NEW);
});
