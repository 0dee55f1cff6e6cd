import {callApi} from './api.js';
import {fromText, toPath} from './bytes.js';
import {byId, bytes as size, el, duration} from './dom.js';
import {shownKey} from './notation.js';
import {ValueField} from './value.js';

/** The largest value that the editor displays. */
const MAX_VALUE_BYTES = 1 << 20;

/** On narrow screens the editor replaces the list, so the focus must move to the editor. */
const NARROW = matchMedia('(max-width: 900px)');

const panel = byId('entry');
let current = null;

/** The editor for an existing or new entry. */
class Editor {
  /**
   * @param keyspace the name of the keyspace
   * @param key the key, or null for a new entry
   * @param changed called after the entry is written, is deleted or expires
   */
  constructor(keyspace, key, changed) {
    this.keyspace = keyspace;
    this.key = key;
    this.changed = changed;
    this.tag = null;
    this.expiresAt = null;
    this.value = new ValueField((text) => this.showMessage(text, true));
    this.facts = el('p', {class: 'hint facts'});
    this.left = el('p', {class: 'left', role: 'timer'});
    this.message = el('div', {class: 'message', role: 'alert'});
    this.name = el('input', {name: 'key', required: true, autocapitalize: 'none', spellcheck: 'false'});
    this.ttl = el('input', {name: 'ttl', list: 'times', placeholder: key ? 'unchanged' : 'never',
      pattern: 'never|[0-9]+(ms|s|m|h|d)', title: 'never, or a duration such as 90s, 5m, 12h or 7d'});
    this.remove = el('button', {type: 'button', onclick: () => this.askToDelete()}, 'Delete');
    this.form = el('form', {onsubmit: (event) => this.submit(event)},
      el('a', {class: 'back', href: `#keys/${encodeURIComponent(keyspace)}`, onclick: close}, 'All keys'),
      el('h2', {tabindex: -1}, key ? shownKey(key) : 'New entry'),
      key ? null : el('label', {}, 'Key ', this.name),
      this.facts, this.left, this.value.element,
      el('p', {class: 'row'},
        el('label', {}, 'Expires after ', this.ttl),
        el('button', {type: 'submit', class: 'main'}, 'Save'), key ? this.remove : null),
      el('datalist', {id: 'times'}, ['never', '30s', '5m', '1h', '7d'].map((time) =>
        el('option', {value: time}))),
      this.message);
    panel.replaceChildren(this.form);
    if (NARROW.matches) {
      this.form.querySelector('h2').focus();
    }
  }

  get path() {
    return `/v1/keyspaces/${encodeURIComponent(this.keyspace)}/entries/${toPath(this.key)}`;
  }

  showMessage(text, isBad, ...buttons) {
    this.message.replaceChildren(el('p', {}, text), ...buttons.map(([name, task]) =>
      el('button', {type: 'button', onclick: task}, name)));
    this.message.classList.toggle('bad', isBad);
  }

  async load() {
    if (/^\.\.?$/.test(toPath(this.key))) {
      this.showMessage("Browsers cannot request this key. Use 'kv get' instead.", true);
      return;
    }
    try {
      const response = await callApi('GET', this.path);
      const bytes = new Uint8Array(await response.arrayBuffer());
      this.showMetadata(response, bytes, response.headers.get('etag'));
      this.form.querySelector('[type=submit]').disabled = bytes.length > MAX_VALUE_BYTES;
      if (bytes.length > MAX_VALUE_BYTES) {
        this.showMessage(`This value is too large to display (${size(bytes.length)}). Use 'kv get'.`, false);
      } else {
        this.value.set(bytes);
      }
    } catch (failure) {
      this.showMissing(failure, 'This entry does not exist. Save to create it.');
    }
  }

  /** Shows the entry's size, version and expiry, and keeps its ETag for conditional writes. */
  showMetadata(response, bytes, tag) {
    this.tag = tag;
    const expires = response.headers.get('quoin-expires');
    // Correct for the difference between the node's clock and the browser's.
    const ahead = Date.parse(response.headers.get('date')) - Date.now();
    this.expiresAt = expires === null ? null : Date.parse(expires) - ahead;
    this.facts.textContent = `${size(bytes.length)} · version ${tag.replaceAll('"', '')}`;
    this.tick();
  }

  showMissing(failure, text) {
    if (failure.status !== 404) {
      this.showMessage(failure.message, true);
      return;
    }
    this.tag = null;
    this.expiresAt = null;
    this.facts.textContent = '';
    this.left.textContent = '';
    this.remove.disabled = true;
    this.showMessage(text, false);
  }

  /** Updates the expiry countdown and, at zero, checks whether the entry has expired. */
  async tick() {
    clearTimeout(this.timer);
    if (this.expiresAt === null || current !== this) {
      this.left.textContent = '';
      return;
    }
    const seconds = (this.expiresAt - Date.now()) / 1000;
    this.left.textContent = `expires in ${duration(Math.ceil(seconds))}`;
    if (seconds <= 0) {
      try {
        await callApi('HEAD', this.path);
      } catch (failure) {
        if (failure.status === 404) {
          this.showMissing(failure, 'This entry has expired. Save to recreate it.');
          this.changed();
          return;
        }
      }
    }
    this.timer = setTimeout(() => this.tick(), seconds > 0 ? 250 : 1000);
  }

  async submit(event) {
    event.preventDefault();
    let bytes;
    try {
      bytes = this.value.read();
    } catch (error) {
      this.showMessage(error.message, true);
      return;
    }
    if (this.key === null) {
      this.key = fromText(this.name.value);
      if (await this.save(bytes)) {
        location.hash = `#keys/${encodeURIComponent(this.keyspace)}/${toPath(this.key)}`;
      } else {
        this.key = null;
      }
    } else {
      await this.save(bytes);
    }
  }

  /** Saves the value unless the entry has changed since it was loaded; returns whether it saved. */
  async save(bytes) {
    const condition = this.tag === null ? {'if-none-match': '*'} : {'if-match': this.tag};
    const ttl = this.ttl.value || (this.tag === null ? 'never' : 'keep');
    let written;
    try {
      written = await callApi('PUT', `${this.path}?ttl=${ttl}`, condition, bytes);
    } catch (failure) {
      if (failure.status === 412) {
        this.conflict(bytes);
      } else {
        this.showMessage(failure.message, true);
      }
      return false;
    }
    this.ttl.value = '';
    this.remove.disabled = false;
    this.value.set(bytes);
    this.showMessage('Saved.', false);
    this.changed();
    try {
      this.showMetadata(await callApi('HEAD', this.path), bytes, written.headers.get('etag'));
    } catch (failure) {
      this.showMissing(failure, 'Saved, but the entry has since expired or been deleted.');
    }
    return true;
  }

  conflict(bytes) {
    if (this.key !== null && this.name.isConnected) {
      this.showMessage('An entry with this key already exists.', true);
      return;
    }
    this.showMessage('Another client has changed this entry. Your changes were not saved.', true,
      ['Reload', () => show(this.keyspace, this.key, this.changed)],
      ['Overwrite', async () => {
        try {
          this.tag = (await callApi('HEAD', this.path)).headers.get('etag');
        } catch (failure) {
          this.showMissing(failure, '');
        }
        await this.save(bytes);
      }]);
  }

  askToDelete() {
    const dialog = el('dialog', {onclose: () => dialog.remove()},
      el('p', {}, `Delete ${shownKey(this.key)}? This cannot be undone.`),
      el('p', {class: 'row'},
        el('button', {type: 'button', class: 'danger', onclick: () => {
          dialog.close();
          this.delete();
        }}, 'Delete'),
        el('button', {type: 'button', autofocus: true, onclick: () => dialog.close()}, 'Cancel')));
    document.body.append(dialog);
    dialog.showModal();
  }

  async delete() {
    try {
      await callApi('DELETE', this.path, {'if-match': this.tag});
      this.showMissing({status: 404}, 'Deleted. Save to recreate it.');
      this.changed();
    } catch (failure) {
      if (failure.status === 412) {
        this.showMessage('Another client has changed this entry. It was not deleted.', true,
          ['Reload', () => show(this.keyspace, this.key, this.changed)]);
      } else {
        this.showMissing(failure, 'This entry no longer exists.');
      }
    }
  }
}

/** Shows an entry, or a form for a new one if there is no key. */
export function show(keyspace, key, changed) {
  current = new Editor(keyspace, key, changed);
  return key === null ? current.name.focus() : current.load();
}

export function close() {
  current = null;
  panel.replaceChildren(el('p', {class: 'hint'}, 'Select a key to see its value.'));
}
