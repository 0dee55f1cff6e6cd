import {areEqual, fromHex, fromText, indented, toHex, toText} from './bytes.js';
import {el} from './dom.js';

/** Control characters that a text area does not show. */
const INVISIBLE = /[^\P{Cc}\t\r\n]/u;

/** A browser takes seconds to lay out the hundred thousand lines of a large array. */
const MAX_INDENTED_LINES = 10_000;

/** Returns the text with \n for each line end, and that line end; or why a text area cannot hold it. */
function lines(bytes) {
  const text = toText(bytes);
  if (text === null) {
    return {obstacle: 'is not UTF-8'};
  }
  const end = text.includes('\r\n') ? '\r\n' : '\n';
  const plain = text.replaceAll(end, '\n');
  return plain.includes('\r') || plain.replaceAll('\n', end) !== text
    ? {obstacle: 'has mixed line ends, or carriage returns, which editing it as text would change'}
    : {plain, end};
}

/** Returns why the bytes are not JSON, or null if they are. */
function jsonFault(bytes) {
  try {
    JSON.parse(toText(bytes) ?? '');
    return null;
  } catch (error) {
    return error.message;
  }
}

/** Returns why the bytes cannot be shown as indented JSON, or undefined if they can. */
function jsonObstacle(bytes) {
  return jsonFault(bytes) !== null ? 'is not JSON'
    : indented(toText(bytes)).split('\n').length > MAX_INDENTED_LINES ? 'is too long to indent' : undefined;
}

const isJsonDocument = (bytes) => /^\s*[{[]/.test(toText(bytes) ?? '') && jsonFault(bytes) === null;

/** Edits a value as text or hex, and shows JSON indented. An edit changes only the bytes that were typed. */
export class ValueField {
  /** The value when the text area was last filled, and what it was filled with. */
  #bytes = null;
  #drawn = '';
  #form = 'Text';
  #wasJson = false;

  constructor(onError) {
    this.onError = onError;
    this.area = el('textarea', {name: 'value', rows: 12, spellcheck: 'false', 'aria-label': 'Value'});
    this.hint = el('p', {class: 'hint'});
    this.radios = ['Text', 'JSON', 'Hex'].map((form) =>
      el('input', {type: 'radio', name: 'form', value: form, onchange: () => this.#switchTo(form)}));
    this.element = el('div', {class: 'value'},
      el('fieldset', {class: 'forms'}, el('legend', {}, 'Format'),
        this.radios.map((radio) => el('label', {}, radio, radio.value))),
      this.area, this.hint);
    this.set(new Uint8Array());
  }

  /** Shows a value. If the field has it already, it keeps its format and its cursor. */
  set(bytes) {
    this.saved(bytes);
    if (this.#bytes !== null && this.area.value === this.#drawn && areEqual(bytes, this.#bytes)) {
      return;
    }
    const {plain, obstacle} = lines(bytes);
    const reason = obstacle ?? (INVISIBLE.test(plain) ? 'has control characters' : null);
    this.#show(bytes, reason === null ? 'Text' : 'Hex');
    this.hint.textContent = reason === null ? '' : `This value is shown as hex because it ${reason}.`;
  }

  /** Takes note of the value that the store has. */
  saved(bytes) {
    this.#wasJson = isJsonDocument(bytes);
  }

  /** Returns why the bytes are not JSON although the stored value is, or else null. */
  jsonFault(bytes) {
    return this.#wasJson ? jsonFault(bytes) : null;
  }

  /** Returns the edited bytes, or throws an Error if the input is invalid. */
  read() {
    const typed = this.area.value;
    if (typed === this.#drawn) {
      return this.#bytes;
    }
    return this.#form === 'Hex' ? fromHex(typed) : fromText(typed.replaceAll('\n', lines(this.#bytes).end));
  }

  #show(bytes, form) {
    this.#drawn = form === 'Hex' ? toHex(bytes) : form === 'JSON' ? indented(toText(bytes)) : lines(bytes).plain;
    this.#bytes = bytes;
    this.#form = form;
    this.area.value = this.#drawn;
    this.area.readOnly = form === 'JSON';
    this.area.wrap = form === 'Hex' ? 'off' : 'soft';
    this.hint.textContent = form === 'JSON' ? 'The indentation is only for reading. Choose Text to edit the value.' : '';
    this.#choose();
  }

  #choose() {
    this.radios.forEach((radio) => {
      radio.checked = radio.value === this.#form;
    });
  }

  #switchTo(form) {
    try {
      const bytes = this.read();
      const obstacle = form === 'Text' ? lines(bytes).obstacle : form === 'JSON' ? jsonObstacle(bytes) : undefined;
      if (obstacle === undefined) {
        this.#show(bytes, form);
      } else {
        this.hint.textContent = `This value ${obstacle}.`;
      }
    } catch (error) {
      this.onError(error.message);
    }
    this.#choose();
  }
}
