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
const COMPONENT = /^ *("(?:[^"\\]|\\.)*"|[\w-]+) *(?:,|$)/s;

const toRaw = (bytes) => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
const fromRaw = (raw) => Uint8Array.from(raw, (char) => char.charCodeAt(0));
const hex = (raw) => raw.replace(/./gs, (char) => char.charCodeAt(0).toString(16).padStart(2, '0'));
const escapes = (raw) => hex(raw).replace(/../g, '\\x$&');
const ones = (length) => (1n << BigInt(8 * length)) - 1n;

/** Returns a key in the notation. */
export function shownKey(key) {
  const text = toText(key);
  // Some ordinary text is also a valid tuple: "&" is false, and "0" with 16 more bytes a UUID.
  const tuple = text === null || /\p{Cc}/u.test(text) ? asTuple(toRaw(key)) : null;
  return tuple ?? escaped(toRaw(key)).replace(/^(\{[^}]*\})?\(/, '$1\\x28').replace(/^ | $/g, '\\x20');
}

function escaped(raw) {
  const doubled = raw.replaceAll('\\', '\\\\');
  return toText(fromRaw(doubled))?.replace(INVISIBLE, (char) => escapes(toRaw(fromText(char))))
    ?? doubled.replace(/[^ -~]/g, escapes);
}

function asTuple(raw) {
  const [tag] = raw.match(TAG);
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
  }
  const signedLength = raw.charCodeAt(0) - ZERO;
  const encoded = raw.slice(0, 1 + Math.abs(signedLength));
  const value = BigInt(`0x0${hex(encoded.slice(1))}`) - (signedLength < 0 ? ones(-signedLength) : 0n);
  return encodeInteger(value) === encoded ? {text: String(value), length: encoded.length} : null;
}

/** Returns the query parameters that select a prefix. Input that is no valid tuple counts as text. */
export function prefixQuery(input) {
  const raw = toRaw(fromText(input));
  const tuple = encodeTuple(raw);
  const path = toPath(fromRaw(tuple ?? unescaped(raw)));
  // The bytes of ("a") are also a prefix of those of ("a\x00"), which continue with FF.
  return tuple ? `from=${path}&to=${path}%FF` : `prefix=${path}`;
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
  }
  return /^-?\d+$/.test(text) ? encodeInteger(BigInt(text)) : null;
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
