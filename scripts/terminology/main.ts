/**
 * The terminology check of `npm run check`. It scans documentation, comments, messages and test names for the words in
 * glossary.ts and exits with status 1 if it finds any. Pass directories or files to check only those.
 */
import { readFileSync, statSync } from 'node:fs';
import { findTerms } from './find-terms.ts';
import { glob, withSlashes } from '../portable.ts';

const everything = [
  '*.{md,yml,ts}',
  '.ci',
  'bench',
  'deploy',
  'docs',
  'examples',
  'packages',
  'playground',
  'scripts',
  'test',
];
/** Build output, binary files, text from other projects, and the glossary with its tests. */
const skipped =
  /(^|\/)(node_modules|dist|\.cache)(\/|$)|\.(png|svg|bin)$|compose-services\.json$|^scripts\/terminology\//;

const roots = process.argv.length > 2 ? process.argv.slice(2) : everything;
const patterns = roots.flatMap((root) => [root, `${root}/**`]);
const files = glob(patterns, { exclude: (path) => skipped.test(withSlashes(path)) }).filter(
  (path) => !skipped.test(path) && statSync(path).isFile(),
);

let count = 0;
for (const file of files.toSorted()) {
  for (const { line, found, use } of findTerms(readFileSync(file, 'utf8'))) {
    console.log(`${file}:${line}: "${found}": write ${use}`);
    count++;
  }
}
console.log(`Checked ${files.length} files and found ${count} nonstandard terms.`);
process.exitCode = count === 0 ? 0 : 1;
