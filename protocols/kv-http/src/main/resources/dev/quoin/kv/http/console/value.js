import {fromHex, fromText, indented, toHex, toText} from './bytes.js';
import {el} from './dom.js';

/** Normalizes line endings to \n for a textarea; returns null if that would lose information. */
function lines(bytes) {
  const text = toText(bytes);
  if (text === null) {
    return null;
  }
  const end = text.includes('\r\n') ? '\r\n' : '\n';
  const plain = text.replaceAll(end, '\n');
  return !plain.includes('\r') && plain.replaceAll('\n', end) === text ? {plain, end} : null;
}

function json(bytes) {
  try {
    return indented(lines(bytes).plain);
  } catch {
    return null;
  }
}

/** The display formats. Each returns null for bytes that it cannot show without loss. */
const FORMS = {
  Text: (bytes) => lines(bytes)?.plain ?? null,
  JSON: json,
  Hex: toHex,
};

/** Edits a value as text, JSON or hex. An unedited value keeps its exact bytes. */
export class ValueField {
  constructor(onError) {
    this.onError = onError;
    this.area = el('textarea', {name: 'value', rows: 12, spellcheck: 'false', 'aria-label': 'Value'});
    this.radios = Object.keys(FORMS).map((form) =>
      el('input', {type: 'radio', name: 'form', value: form, onchange: () => this.switchTo(form)}));
    this.element = el('div', {class: 'value'},
      el('fieldset', {class: 'forms'}, el('legend', {}, 'Format'),
        this.radios.map((radio) => el('label', {}, radio, radio.value))),
      this.area);
    this.set(new Uint8Array());
  }

  set(bytes) {
    this.bytes = bytes;
    const found = json(bytes);
    this.show(/^[{[]/.test(found ?? '') ? 'JSON' : FORMS.Text(bytes) === null ? 'Hex' : 'Text');
  }

  show(form) {
    this.form = form;
    this.drawn = FORMS[form](this.bytes);
    this.area.value = this.drawn;
    this.choose();
  }

  choose() {
    this.radios.forEach((radio) => {
      radio.checked = radio.value === this.form;
      radio.disabled = FORMS[radio.value](this.bytes) === null;
    });
  }

  /** Returns the edited bytes, or throws an Error if the input is invalid. */
  read() {
    const typed = this.area.value;
    if (typed === this.drawn) {
      return this.bytes;
    }
    if (this.form === 'Hex') {
      return fromHex(typed);
    }
    if (this.form === 'JSON') {
      try {
        JSON.parse(typed);
      } catch (error) {
        throw new Error(`Invalid JSON: ${error.message}`);
      }
    }
    return fromText(typed.replaceAll('\n', lines(this.bytes)?.end ?? '\n'));
  }

  switchTo(form) {
    try {
      this.bytes = this.read();
      this.show(FORMS[form](this.bytes) === null ? 'Hex' : form);
    } catch (error) {
      this.choose();
      this.onError(error.message);
    }
  }
}
