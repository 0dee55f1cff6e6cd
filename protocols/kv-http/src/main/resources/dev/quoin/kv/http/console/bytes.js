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

const hex = (byte) => byte.toString(16).padStart(2, '0');

/** Control characters and bidirectional formatting characters, which are shown escaped. */
const INVISIBLE = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Returns bytes as display text. Invalid UTF-8 is shown with escapes such as \xff. */
export function shown(bytes) {
  const text = toText(bytes);
  return text !== null
    ? text.replace(INVISIBLE, (char) => JSON.stringify(char).length > 3
      ? JSON.stringify(char).slice(1, -1)
      : `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)
    : Array.from(bytes, (byte) =>
      byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${hex(byte)}`).join('');
}

/** Percent-encodes bytes as a path segment. */
export function toPath(bytes) {
  return Array.from(bytes, (byte) => {
    const char = String.fromCharCode(byte);
    return /[A-Za-z0-9_.~-]/.test(char) ? char : `%${hex(byte).toUpperCase()}`;
  }).join('');
}

export function fromPath(path) {
  return Uint8Array.from(path.match(/%..|[^%]/g) ?? [], (part) =>
    part.length === 1 ? part.charCodeAt(0) : parseInt(part.slice(1), 16));
}

const BYTES_PER_LINE = 16;

export function toHex(bytes) {
  const lines = [];
  for (let i = 0; i < bytes.length; i += BYTES_PER_LINE) {
    lines.push(Array.from(bytes.subarray(i, i + BYTES_PER_LINE), hex).join(' '));
  }
  return lines.join('\n');
}

export function fromHex(text) {
  const digits = text.replace(/\s+/g, '');
  if (!/^([0-9a-f]{2})*$/i.test(digits)) {
    throw new Error('Invalid hexadecimal value. Use two digits per byte.');
  }
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** Pretty-prints JSON without changing how numbers and strings are written. */
export function indented(json) {
  JSON.parse(json);
  const tokens = json.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g);
  let depth = 0;
  let out = '';
  tokens.forEach((token, i) => {
    const line = () => `\n${'  '.repeat(depth)}`;
    if (token === '{' || token === '[') {
      depth++;
      out += token + (/[\]}]/.test(tokens[i + 1]) ? '' : line());
    } else if (token === '}' || token === ']') {
      depth--;
      out += (/[[{]$/.test(out) && /^[[{]$/.test(tokens[i - 1]) ? '' : line()) + token;
    } else {
      out += token === ',' ? token + line() : token === ':' ? ': ' : token;
    }
  });
  return out;
}
