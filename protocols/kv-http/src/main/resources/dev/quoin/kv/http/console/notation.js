/**
 * The readable notation of keys: a tuple such as {shop}("orders", 17), or text with escapes. It is
 * that of the command's KeyFormatter and KeyParser, so a key can be copied from one to the other.
 *
 * Here, "raw" is a string with one character per byte, which regular expressions can take apart.
 */
import {fromHex, fromText, toPath, toText} from './bytes.js';

/** The type code of an integer is this plus its length in bytes, or minus it if negative. */
const ZERO = 0x14;

const TAG = /^(\{[^}]*\})?/;
const INVISIBLE = /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu;
const COMPONENT = /^ *("(?:[^"\\]|\\.)*"|[\w.-]+) *(?:,|$)/s;

const toRaw = (bytes) => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
const fromRaw = (raw) => Uint8Array.from(raw, (char) => char.charCodeAt(0));
const hex = (raw) => raw.replace(/./gs, (char) => char.charCodeAt(0).toString(16).padStart(2, '0'));
const escapes = (raw) => hex(raw).replace(/../g, '\\x$&');
const ones = (length) => (1n << BigInt(8 * length)) - 1n;
const complement = (raw) => toRaw(fromRaw(raw).map((byte) => ~byte));

/** The floating-point types, by their suffix in the notation. */
const REALS = {
  f: {code: '\x20', Array: Float32Array, get: 'getFloat32', set: 'setFloat32', nan: '\xff\xc0\0\0'},
  d: {code: '\x21', Array: Float64Array, get: 'getFloat64', set: 'setFloat64', nan: '\xff\xf8\0\0\0\0\0\0'},
};

/** Returns a key in the notation. */
export function shownKey(key) {
  const text = toText(key);
  // Some ordinary text is also a valid tuple: "&" is false, and "0" with 16 more bytes a UUID.
  const tuple = text === null || /\p{Cc}/u.test(text) ? asTuple(toRaw(key)) : null;
  return tuple ?? escaped(toRaw(key)).replace(/^(\{[^}]*\})?\(/, '$1\\x28').replace(/^ | $/g, '\\x20');
}

/** Like {@link shownKey}, but leaves out the middle of a long key, because keys often differ only at the end. */
export function shortKey(key, maxLength = 120) {
  const characters = Array.from(shownKey(key));
  const half = maxLength / 2;
  return (characters.length <= maxLength ? characters : characters.toSpliced(half - 1, characters.length - maxLength + 1, '…'))
    .join('');
}

function escaped(raw) {
  const doubled = raw.replaceAll('\\', '\\\\');
  return toText(fromRaw(doubled))?.replace(INVISIBLE, (char) => escapes(toRaw(fromText(char))))
    ?? doubled.replace(/[^ -~]/g, escapes);
}

function asTuple(raw) {
  const [tag] = raw.match(TAG);
  // Binary numbers begin like a null, and text may begin like a float (" ") or a double ("!").
  const first = raw[tag.length];
  if (first === '\0' || (toText(fromRaw(raw)) !== null && (first === REALS.f.code || first === REALS.d.code))) {
    return null;
  }
  const components = [];
  for (let rest = raw.slice(tag.length); rest !== '';) {
    const component = decode(rest);
    if (component === null) {
      return null;
    }
    components.push(component.text);
    rest = rest.slice(component.length);
  }
  return components.length === 0 ? null : `${escaped(tag)}(${components.join(', ')})`;
}

/** Returns the text and the encoded length of the first component, or null if there is none. */
function decode(raw) {
  const string = raw.match(/^[\x01\x02]((?:[^\0]|\0\xff)*)\0(?!\xff)/);
  if (string) {
    const content = string[1].replaceAll('\0\xff', '\0');
    const text = raw[0] === '\x01' ? `0x${hex(content)}` : `"${escaped(content).replaceAll('"', '\\"')}"`;
    return {text, length: string[0].length};
  } else if (raw[0] === '\x26' || raw[0] === '\x27') {
    return {text: String(raw[0] === '\x27'), length: 1};
  } else if (raw[0] === '\x30' && raw.length > 16) {
    return {text: hex(raw.slice(1, 17)).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'), length: 17};
  } else if (raw[0] === '\0') {
    return {text: 'null', length: 1};
  } else if (raw[0] === REALS.f.code || raw[0] === REALS.d.code) {
    return decodeReal(raw, raw[0] === REALS.f.code ? 'f' : 'd');
  }
  return raw[0] === '\x40' ? decodeDecimal(raw) : decodeInteger(raw);
}

function decodeInteger(raw) {
  if (raw === '') {
    return null;
  }
  const signedLength = raw.charCodeAt(0) - ZERO;
  const encoded = raw.slice(0, 1 + Math.abs(signedLength));
  const value = BigInt(`0x0${hex(encoded.slice(1))}`) - (signedLength < 0 ? ones(-signedLength) : 0n);
  return encodeInteger(value) === encoded ? {text: String(value), length: encoded.length} : null;
}

/** Returns a component only if `raw` begins with the one encoding that its text has. */
function ifCanonical(text, raw) {
  const encoded = encode(text);
  return encoded !== null && raw.startsWith(encoded) ? {text, length: encoded.length} : null;
}

function decodeReal(raw, suffix) {
  const type = REALS[suffix];
  const bytes = fromRaw(raw.slice(1, 1 + type.nan.length).padEnd(type.nan.length));
  const bits = bytes.map((byte, at) => (bytes[0] < 0x80 ? ~byte : byte ^ (at === 0 ? 0x80 : 0)));
  const value = new DataView(bits.buffer)[type.get](0);
  if (!Number.isFinite(value)) {
    return ifCanonical(value + suffix, raw);
  }
  let fraction = 0;
  while (type.Array.of(Number(value.toExponential(fraction)))[0] !== value) {
    fraction++;
  }
  const [digits, exponent] = Math.abs(value).toExponential(fraction).replace('.', '').split('e');
  return ifCanonical(decimalText(value < 0, digits, Number(exponent)) + suffix, raw);
}

function decodeDecimal(raw) {
  const sign = decodeInteger(raw.slice(1));
  if (sign === null || sign.text === '0') {
    return ifCanonical('0.0', raw);
  }
  const exponent = decodeInteger(raw.slice(1 + sign.length));
  if (exponent === null) {
    return null;
  }
  const rest = raw.slice(1 + sign.length + exponent.length);
  const [pairs] = (sign.text < 0 ? complement(rest) : rest).split('\0');
  const digits = pairs.replace(/./gs, (pair) => String(pair.charCodeAt(0) - 1).padStart(2, '0'));
  return ifCanonical(decimalText(sign.text < 0, digits, sign.text * exponent.text - 1), raw);
}

/** Writes d.ddd times a power of ten with a point, and with an exponent where JavaScript would. */
function decimalText(isNegative, allDigits, exponent) {
  const isPlain = exponent >= -6 && exponent <= 20;
  const point = isPlain ? exponent + 1 : 1;
  const digits = '0'.repeat(Math.max(0, 1 - point)) + allDigits.replace(/0+$/, '').padEnd(point + 1, '0');
  const whole = Math.max(1, point);
  return `${isNegative ? '-' : ''}${digits.slice(0, whole)}.${digits.slice(whole)}${isPlain ? '' : `e${exponent}`}`;
}

/** Returns the query parameters that select a prefix. Input that is no valid tuple counts as text. */
export function prefixQuery(input) {
  const raw = toRaw(fromText(input));
  const tuple = encodeTuple(raw);
  const path = toPath(fromRaw(tuple ?? unescaped(raw)));
  // The bytes of ("a") are also a prefix of those of ("a\x00"), which continue with FF.
  return tuple ? `from=${path}&to=${path}%FF` : `prefix=${path}`;
}

/**
 * Returns the queries for a prefix that a user has typed. One such as (1 can mean a tuple or text,
 * and one such as \\srv can have escapes or be typed as it is stored.
 */
export function prefixQueries(input) {
  const raw = toRaw(fromText(input));
  const tuple = encodeTuple(raw);
  const text = `prefix=${toPath(fromRaw(unescaped(raw)))}`;
  if (tuple === null) {
    return raw.startsWith(unescaped(raw)) ? [text] : [text, `prefix=${toPath(fromRaw(raw))}`];
  }
  // A tuple without components has no bytes. Those that begin with a string or an integer stand in.
  const tag = toPath(fromRaw(tuple));
  return [tuple === unescaped(raw.match(TAG)[0]) ? `from=${tag}%01&to=${tag}%1D` : prefixQuery(input), text];
}

function unescaped(raw) {
  return raw.replace(/\\(?:x([0-9a-fA-F]{2})|([\\"]))/g, (all, digits, char) => char ?? toRaw(fromHex(digits)));
}

/** Also accepts a tuple that is not closed yet, so that the list follows the typing. */
function encodeTuple(raw) {
  const [tag] = raw.match(TAG);
  if (raw[tag.length] !== '(') {
    return null;
  }
  let out = unescaped(tag);
  for (let rest = raw.slice(tag.length + 1).replace(/\)? *$/, ''); rest !== '';) {
    const match = rest.match(COMPONENT);
    const component = match && encode(match[1]);
    if (component === null) {
      return null;
    }
    out += component;
    rest = rest.slice(match[0].length);
  }
  return out;
}

function encode(text) {
  const terminated = (raw) => `${raw.replaceAll('\0', '\0\xff')}\0`;
  if (text[0] === '"') {
    return `\x02${terminated(unescaped(text.slice(1, -1)))}`;
  } else if (/^0x([0-9a-f]{2})*$/i.test(text)) {
    return `\x01${terminated(toRaw(fromHex(text.slice(2))))}`;
  } else if (/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text)) {
    return `\x30${toRaw(fromHex(text.replaceAll('-', '')))}`;
  } else if (text === 'true' || text === 'false') {
    return text === 'true' ? '\x27' : '\x26';
  } else if (text === 'null') {
    return '\0';
  } else if (/^(-?\d+(\.\d+(e-?\d+)?)?|NaN|-?Infinity)[df]$/.test(text)) {
    return encodeReal(Number(text.slice(0, -1)), REALS[text.at(-1)]);
  }
  const decimal = text.match(/^(-?)(\d+)\.(\d+)(?:e(-?\d+))?$/);
  if (decimal) {
    return encodeDecimal(...decimal.slice(1));
  }
  return /^-?\d+$/.test(text) ? encodeInteger(BigInt(text)) : null;
}

/** Flips all bits of a negative number, and the sign bit of any other. There is one zero and one NaN. */
function encodeReal(number, type) {
  if (Number.isNaN(number)) {
    return type.code + type.nan;
  }
  const value = type.Array.of(number)[0] + 0;
  const bits = new Uint8Array(type.nan.length);
  new DataView(bits.buffer)[type.set](0, value);
  bits[0] |= 0x80;
  return type.code + (value < 0 ? complement(toRaw(bits)) : toRaw(bits));
}

/** The layout is that of TupleWriter.decimal. */
function encodeDecimal(minus, whole, fraction, power = '0') {
  const significant = (whole + fraction).replace(/^0+/, '');
  if (significant === '') {
    return `\x40${encodeInteger(0n)}`;
  }
  const sign = minus ? -1n : 1n;
  const exponent = encodeInteger(sign * (BigInt(power) + BigInt(significant.length - fraction.length)));
  const digits = significant.replace(/0+$/, '');
  const pairs = `${digits.replace(/..?/g, (pair) => String.fromCharCode(Number(pair.padEnd(2, '0')) + 1))}\0`;
  return exponent && `\x40${encodeInteger(sign)}${exponent}${minus ? complement(pairs) : pairs}`;
}

/** Returns null beyond 64 bits. A negative number is the one's complement of its magnitude. */
function encodeInteger(value) {
  if (BigInt.asIntN(64, value) !== value) {
    return null;
  } else if (value === 0n) {
    return String.fromCharCode(ZERO);
  }
  const length = Math.ceil((value < 0 ? -value : value).toString(16).length / 2);
  const digits = (value < 0 ? value + ones(length) : value).toString(16).padStart(2 * length, '0');
  return String.fromCharCode(value < 0 ? ZERO - length : ZERO + length) + toRaw(fromHex(digits));
}
