import {ApiError, Latest} from './api.js';
import {areEqual, fromText} from './bytes.js';
import {bytes as size, confirm, duration, el} from './dom.js';
import {shortKey, shownKey} from './notation.js';
import {deleteEntry, isAddressable, putEntry, readEntry} from './stored.js';
import {ValueField} from './value.js';

/** The largest value that the editor displays. */
const MAX_VALUE_BYTES = 1 << 20;

const UNADDRESSABLE = "Browsers cannot request this key. Use 'kv get', 'kv put' or 'kv del' instead.";
const RECREATE = 'Saving creates it again, and it then never expires unless you enter a time.';
const CHANGED = 'Another client has changed this entry.';

const note = (text) => ({text, isBad: false, actions: []});
const problem = (text, ...actions) => ({text, isBad: true, actions});

/** A problem with the input, which the next edit may correct. */
const mistake = (text, ...actions) => ({...problem(text, ...actions), endsWithEdit: true});

const caveat = (write) => write?.isAtomic === false
  ? ' This keyspace is in an eventual pool, where the console cannot detect a concurrent change.' : '';

/**
 * The editor of one entry, or of a new one. Its fields below are its whole state, and `render`
 * derives the page from them. Only the user, and a read that no edit has overtaken, change its text.
 */
export class Editor {
  /** The entry as last read or written, null if it is absent, or undefined until it has been read. */
  #stored;

  /** Whether a read has succeeded. A user may be allowed to write an entry, but not to read it. */
  #wasRead = false;

  /** Counts the user's edits. The text is unsaved while this differs from #savedEdits. */
  #edits = 0;
  #savedEdits = 0;

  /** The write in flight, such as 'Saving…', or null. There is at most one, and no read beside it. */
  #writing = null;
  #reads = new Latest();

  /** The values of this editor's writes that may or may not have been applied. */
  #inDoubt = [];

  #notice = null;
  #timer = 0;

  /**
   * @param key the key, or null for a new entry until it is saved
   * @param listener its `changed` runs after each change of state, and `written` after one in the store
   */
  constructor(keyspace, key, listener) {
    this.keyspace = keyspace;
    this.key = key;
    this.listener = listener;
    this.#stored = key === null ? null : undefined;
    this.value = new ValueField((text) => this.#report(mistake(text)));
    this.title = el('h2', {tabindex: -1});
    this.wholeKey = el('p', {class: 'key'});
    this.details = el('details', {}, el('summary', {}, 'Whole key'), this.wholeKey);
    this.name = el('input', {name: 'key', required: true, autocapitalize: 'none', spellcheck: 'false'});
    this.nameLabel = el('label', {}, 'Key ', this.name);
    this.facts = el('p', {class: 'hint facts'});
    this.left = el('p', {class: 'left', role: 'timer'});
    this.ttl = el('input', {name: 'ttl', list: 'times', pattern: 'never|[0-9]+(ms|s|m|h|d)',
      title: 'never, or a duration such as 90s, 5m, 12h or 7d'});
    this.save = el('button', {type: 'submit', class: 'main'}, 'Save');
    this.discard = el('button', {type: 'button', onclick: () => this.#discard()}, 'Discard changes');
    this.remove = el('button', {type: 'button', onclick: () => this.#delete()}, 'Delete');
    this.message = el('div', {class: 'message', role: 'alert'});
    this.element = el('form', {onsubmit: (event) => this.#submit(event), oninput: (event) => this.#edited(event)},
      el('a', {class: 'back', href: `#keys/${encodeURIComponent(keyspace)}`}, 'All keys'),
      this.title, this.details, key ? null : this.nameLabel, this.facts, this.left, this.value.element,
      el('p', {class: 'row'}, el('label', {}, 'Expires after ', this.ttl), this.save, this.remove, this.discard),
      el('datalist', {id: 'times'}, ['never', '30s', '5m', '1h', '7d'].map((time) => el('option', {value: time}))),
      this.message);
    this.#render();
  }

  get #isEdited() {
    return this.#edits !== this.#savedEdits;
  }

  get isUnsaved() {
    return this.#isEdited || this.#writing !== null;
  }

  /** Whether the editor shows a stored value that the user was allowed to read. */
  get hasReadValue() {
    return this.#wasRead && Boolean(this.#stored);
  }

  focus() {
    (this.key === null ? this.name : this.title).focus();
  }

  #report(notice) {
    this.#notice = notice;
    this.#render();
    this.listener.changed();
  }

  #render() {
    const stored = this.#stored;
    const isEditable = stored !== undefined && !(stored?.bytes.length > MAX_VALUE_BYTES);
    const isIdle = this.#writing === null;
    this.title.textContent = this.key ? shortKey(this.key) : 'New entry';
    this.wholeKey.textContent = this.key ? shownKey(this.key) : '';
    this.details.hidden = !this.key || this.wholeKey.textContent === this.title.textContent;
    this.facts.textContent = stored ? `${size(stored.bytes.length)} · version ${stored.tag.replaceAll('"', '')}` : '';
    this.name.readOnly = !isIdle;
    this.value.element.hidden = !isEditable;
    this.ttl.disabled = !isEditable;
    this.ttl.placeholder = stored === null ? 'never' : 'unchanged';
    this.save.disabled = !isEditable;
    // Unlike a disabled button, this one keeps the focus.
    this.save.setAttribute('aria-disabled', String(!isIdle));
    this.remove.hidden = this.key === null;
    this.remove.disabled = !stored || !isIdle;
    this.discard.hidden = !this.#isEdited || !isIdle;
    this.#renderNotice(isIdle ? this.#notice : note(this.#writing));
    this.#renderExpiry();
  }

  #renderNotice(notice) {
    // A screen reader would repeat the same alert for every keystroke.
    if (notice !== this.shownNotice) {
      this.shownNotice = notice;
      this.message.classList.toggle('bad', notice?.isBad ?? false);
      this.message.replaceChildren(...notice === null ? [] : [el('p', {}, notice.text),
        ...notice.actions.map(([name, task]) => el('button', {type: 'button', onclick: task}, name))]);
    }
  }

  /** Counts down while the editor is on the page, and then asks whether the entry has expired. */
  #renderExpiry() {
    clearTimeout(this.#timer);
    const expiresAt = this.#stored?.expiresAt ?? null;
    const seconds = (expiresAt - Date.now()) / 1000;
    this.left.textContent = expiresAt === null ? '' : `expires in ${duration(Math.ceil(seconds))}`;
    if (expiresAt !== null) {
      this.#timer = setTimeout(() => {
        if (this.element.isConnected) {
          this.#renderExpiry();
          if (seconds <= 0 && this.#writing === null && !this.#reads.isInFlight) {
            this.#checkExpiry();
          }
        }
      }, seconds > 0 ? 250 : 1000);
    }
  }

  #checkExpiry() {
    this.#reads.run(() => readEntry(this.keyspace, this.key, 'HEAD'), (found) => {
      // The expiry of another value than the one on the screen is not shown.
      const isSame = found?.tag === this.#stored.tag;
      this.#stored = found && {...this.#stored, expiresAt: isSame ? found.expiresAt : null};
      if (isSame) {
        return;
      }
      if (found === null) {
        this.#report(note(`This entry has expired. ${RECREATE}`));
      } else if (this.#isEdited) {
        this.#report(problem(CHANGED, ['Reload', () => this.#read()]));
      } else {
        this.#read();
      }
      this.listener.written();
    }, (failure) => {
      // Without the right to read, or without the keyspace, asking again would not help.
      if (failure.status === 403 || failure.status === 404) {
        this.#stored = {...this.#stored, expiresAt: null};
        this.#report(failure.status === 404 ? problem(failure.message) : note('The expiry time of this entry has passed.'));
      }
    });
  }

  #edited(event) {
    if (event.target.type !== 'radio') {
      this.#edits++;
      this.#reads.cancel();
      // What a failed save has reported still holds.
      const holds = !this.#notice?.endsWithEdit && (this.#notice?.isBad || this.#stored === null);
      this.#report(holds ? this.#notice : null);
    }
  }

  /** Reads the entry again, unless that would replace unsaved text. */
  refresh() {
    if (this.key === null || this.isUnsaved) {
      this.#render();
    } else if (!isAddressable(this.key)) {
      this.#notice = problem(UNADDRESSABLE);
      this.#render();
    } else {
      this.#read();
    }
  }

  /** Repeats a read that has failed for a reason that may have passed. */
  retry() {
    if (this.#notice?.isTransient && !this.isUnsaved) {
      this.#read();
    }
  }

  #read() {
    this.#notice = this.#stored === undefined ? note('Loading…') : null;
    this.#render();
    this.#reads.run(() => readEntry(this.keyspace, this.key), (found) => {
      const isTooLarge = found?.bytes.length > MAX_VALUE_BYTES;
      this.#stored = found;
      this.#wasRead = true;
      this.#inDoubt = [];
      this.#savedEdits = this.#edits;
      this.ttl.value = '';
      this.value.set(found === null || isTooLarge ? new Uint8Array() : found.bytes);
      this.#report(found === null ? note('This entry does not exist. Save to create it.')
        : isTooLarge ? note("This value is too large to display. Use 'kv get'.") : null);
    }, (failure) => this.#report(
      {...problem(failure.message, ['Retry', () => this.#read()]), isTransient: failure.isTransient}));
  }

  #discard() {
    if (this.key !== null) {
      this.#read();
      return;
    }
    this.name.value = '';
    this.ttl.value = '';
    this.value.set(new Uint8Array());
    this.#savedEdits = this.#edits;
    this.#report(null);
  }

  /** Runs a write, and shows the notice that it returns. */
  async #write(progress, participle, task) {
    if (this.#writing !== null) {
      return;
    }
    this.#reads.cancel();
    this.#writing = progress;
    this.#report(null);
    const notice = await task().catch((failure) => !(failure instanceof ApiError) ? mistake(failure.message) : problem(
      failure.isInDoubt ? `The entry may or may not have been ${participle}. Try again. ${failure.message}`
        : failure.status === 401 ? `The entry was not ${participle}, because your sign-in had ended.`
          : `The entry was not ${participle}. ${failure.message}`));
    this.#writing = null;
    this.#report(notice);
    // The message is at the editor's end, which a low window does not show.
    this.message.scrollIntoView({block: 'nearest'});
    this.listener.written();
  }

  #submit(event) {
    event.preventDefault();
    this.#save({});
  }

  /** Saves what is on the screen now. The options are the user's answers to earlier notices. */
  #save({overwrites = false, allowsInvalidJson = false}) {
    this.#write('Saving…', 'saved', async () => {
      const key = this.key ?? fromText(this.name.value);
      // An empty field means what its placeholder says, even if another client has created the entry since.
      const expiry = this.ttl.value || (this.#stored === null ? 'never' : 'keep');
      const draft = {key, bytes: this.value.read(), ttl: this.ttl.value, expiry, edits: this.#edits};
      const fault = allowsInvalidJson ? null : this.value.jsonFault(draft.bytes);
      if (!this.element.reportValidity() || !isAddressable(key)) {
        return isAddressable(key) ? null : mistake(UNADDRESSABLE);
      } else if (fault !== null) {
        return mistake(`The value is no longer valid JSON: ${fault}`,
          ['Save anyway', () => this.#save({overwrites, allowsInvalidJson: true})]);
      }
      let written = await this.#put(draft, this.#stored);
      if (written === null) {
        const found = await readEntry(this.keyspace, key);
        const isOwn = found !== null && this.#inDoubt.some((write) =>
          areEqual(write.key, key) && areEqual(write.bytes, found.bytes));
        written = isOwn || (overwrites && found !== null) ? await this.#put(draft, found) : null;
        if (written === null) {
          return this.#conflict(found, () => this.#save({overwrites: true, allowsInvalidJson}));
        }
      }
      return this.#saved(draft, written);
    });
  }

  async #put(draft, expected) {
    try {
      return await putEntry(this.keyspace, draft.key, expected, draft.bytes, draft.expiry);
    } catch (failure) {
      if (failure.isInDoubt) {
        this.#inDoubt.push(draft);
      }
      throw failure;
    }
  }

  #conflict(found, overwrite) {
    if (found === null) {
      this.#stored = null;
      return problem(`Your changes were not saved, because the entry has expired or been deleted. ${RECREATE}`);
    }
    return this.key === null
      ? mistake('An entry with this key already exists.')
      : problem(`${CHANGED} Your changes were not saved.`,
        ['Reload', () => this.#read()], ['Overwrite', overwrite]);
  }

  #saved({key, bytes, ttl, edits}, written) {
    this.key = key;
    this.nameLabel.remove();
    this.#inDoubt = [];
    this.#savedEdits = edits;
    this.#stored = {bytes, tag: written.tag, expiresAt: written.expiresAt};
    this.value.saved(bytes);
    if (this.ttl.value === ttl) {
      this.ttl.value = '';
    }
    return note((this.#isEdited ? 'What you have typed since you chose Save is not saved yet.' : 'Saved.')
      + caveat(written));
  }

  async #delete() {
    const expected = this.#stored;
    if (!await confirm(`Delete ${shortKey(this.key)}? This cannot be undone.`, 'Delete')) {
      return;
    }
    this.#write('Deleting…', 'deleted', async () => {
      const edits = this.#edits;
      const deleted = await deleteEntry(this.keyspace, this.key, expected);
      if (deleted === null && await readEntry(this.keyspace, this.key, 'HEAD') !== null) {
        return problem(`${CHANGED} It was not deleted.`, ['Reload', () => this.#read()]);
      }
      this.#stored = null;
      // The text stays on the screen, but the user no longer wants it saved.
      this.#savedEdits = edits;
      return note(`${deleted ? 'Deleted.' : 'This entry no longer exists.'} ${RECREATE}${caveat(deleted)}`);
    });
  }
}
