/** `npm run long`: runs the long test files one at a time, and records the result of each. */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { formatResults, leastRecentFirst, outcomeOf, type LongResults } from './test/long-results.ts';
import { finish, project, runStep, secondsSince } from './test/steps.ts';
import { combine, type Results } from './test/summary.ts';

const folder = 'test/conformance/src';
const resultsFile = 'test/conformance/long-results.json';
const allNames = globSync(`${folder}/*.long.ts`).map((path) => basename(path, '.long.ts'));

const help = `Runs the long test files, the least recently run first, and records the results in ${resultsFile}.

npm run long                   all files, which takes about an hour
npm run long -- --minutes 20   as many files as fit into 20 minutes, judging by their last durations
npm run long -- chaos helm     the named files

Files: ${allNames.sort().join(', ')}`;

const { values, positionals } = parseArgs({
  options: { minutes: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
  allowPositionals: true,
  strict: false,
});
const { minutes = Infinity, help: wantsHelp, ...unknownOptions } = values;
const budgetSeconds = typeof minutes === 'boolean' ? NaN : Number(minutes) * 60;
const isValid =
  budgetSeconds > 0 && Object.keys(unknownOptions).length === 0 && positionals.every((name) => allNames.includes(name));
if (wantsHelp === true || !isValid) {
  console.log(help);
  process.exit(isValid ? 0 : 2);
}

const readResults = (): LongResults => JSON.parse(readFileSync(resultsFile, 'utf8')) as LongResults;
const git = (...args: string[]): string => spawnSync('git', args, { encoding: 'utf8' }).stdout?.trim() ?? '';
const isDirty = git('status', '--porcelain', '--', '.', `:!${resultsFile}`) !== '';
const commit = `${git('rev-parse', '--short=8', 'HEAD')}${isDirty ? '-dirty' : ''}`;

const startedAt = performance.now();
const ran: Results[] = [];
for (const name of leastRecentFirst(positionals.length > 0 ? positionals : allNames, readResults())) {
  // The first file runs even if it exceeds the budget. Otherwise, short runs would never reach the longest files.
  if (ran.length > 0 && secondsSince(startedAt) + (readResults()[name]?.seconds ?? 0) > budgetSeconds) continue;
  const [date, fileStartedAt] = [new Date().toISOString(), performance.now()];
  const results = await runStep({ ...project('long', `${folder}/${name}.long.ts`), name });
  ran.push(results);
  const result = { result: outcomeOf(results), seconds: secondsSince(fileStartedAt), commit, date };
  writeFileSync(resultsFile, formatResults(allNames, { ...readResults(), [name]: result }));
}
finish(combine(ran));
