// For each line "hex<TAB>text" of standard input, prints how the console shows that key, and how
// it reads that text, in the same form.
import {readFileSync} from 'node:fs';
import {prefixQuery, shownKey} from './notation.js';

for (const line of readFileSync(0, 'utf8').split('\n').filter(Boolean)) {
  const [hex, text] = line.split('\t');
  const [, path] = prefixQuery(text).match(/^\w+=([^&]*)/);
  const read = Buffer.from(unescape(path), 'latin1').toString('hex');
  console.log(`${read}\t${shownKey(Buffer.from(hex, 'hex'))}`);
}
