/** Converts keys and values between bytes and their display, input and URL forms. */

const ENCODER = new TextEncoder();
const STRICT = {fatal: true, ignoreBOM: true};

/** Decodes a JSON byte string, which is either text or a base64 object. */
export function fromJson(value) {
  return typeof value === 'string'
    ? ENCODER.encode(value)
    : Uint8Array.from(atob(value.base64), (char) => char.charCodeAt(0));
}

export function toText(bytes) {
  try {
    return new TextDecoder('utf-8', STRICT).decode(bytes);
  } catch {
    return null;
  }
}

export const fromText = (text) => ENCODER.encode(text);

export const areEqual = (one, other) => one.length === other.length && one.every((byte, at) => byte === other[at]);

const DIGITS = Array.from({length: 256}, (_, byte) => byte.toString(16).padStart(2, '0'));
const hex = (byte) => DIGITS[byte];

/** Control characters and bidirectional formatting characters, which are shown escaped. */
const INVISIBLE = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Returns the first characters of bytes as display text. Invalid UTF-8 is shown with escapes such as \xff. */
export function shown(bytes, length) {
  const text = toText(bytes)?.slice(0, length) ?? null;
  return text !== null
    ? text.replace(INVISIBLE, (char) => JSON.stringify(char).length > 3
      ? JSON.stringify(char).slice(1, -1)
      : `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)
    : Array.from(bytes.subarray(0, length), (byte) =>
      byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${hex(byte)}`).join('');
}

/** Percent-encodes bytes as a path segment. */
export function toPath(bytes) {
  return Array.from(bytes, (byte) => {
    const char = String.fromCharCode(byte);
    return /[A-Za-z0-9_.~-]/.test(char) ? char : `%${hex(byte).toUpperCase()}`;
  }).join('');
}

/** Reverses {@link toPath}. A percent sign without two hexadecimal digits stands for itself. */
export function fromPath(path) {
  return Uint8Array.from(path.match(/%[0-9a-f]{2}|./gi) ?? [], (part) =>
    part.length === 1 ? part.charCodeAt(0) : parseInt(part.slice(1), 16));
}

/** A browser takes seconds to lay out a million words, so larger values get longer words and lines. */
const MAX_SPACED_BYTES = 64 << 10;

export function toHex(bytes) {
  const [wordBytes, lineBytes] = bytes.length > MAX_SPACED_BYTES ? [4, 32] : [1, 16];
  let text = '';
  bytes.forEach((byte, at) => {
    text += (at === 0 || at % wordBytes > 0 ? '' : at % lineBytes === 0 ? '\n' : ' ') + hex(byte);
  });
  return text;
}

export function fromHex(text) {
  const digits = text.replace(/\s+/g, '');
  if (digits.length % 2 === 1 || /[^0-9a-f]/i.test(digits)) {
    throw new Error('Invalid hexadecimal value. Use two digits per byte.');
  }
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** Deeper levels are not indented further, so that the output grows only with the input. */
const MAX_INDENTED_DEPTH = 32;

/** Pretty-prints valid JSON without changing how numbers and strings are written. */
export function indented(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENTED_DEPTH))}`;
  return json.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g).map((token) => {
    if (token === '{' || token === '[') {
      depth++;
      return token + line();
    } else if (token === '}' || token === ']') {
      depth--;
      return line() + token;
    }
    return token === ',' ? token + line() : token === ':' ? ': ' : token;
  }).join('');
}
