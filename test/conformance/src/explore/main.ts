/**
 * Entry point of `npm run explore`, which searches for new bugs. It runs the simulator, the model-based tests, the
 * fuzzer and the chaos test in rotation with random seeds until the time limit. Prints a replay command for each
 * failure and exits with code 1 if there was any.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { readFlags } from '@tidelog/harness';

const help = `npm run explore                           search with random seeds for 30 minutes
npm run explore -- --minutes 120          set the duration
npm run explore -- --only simulate,fuzz   select runners from: simulate, models, fuzz, chaos

The runners alternate, and simulate gets half of the time. Each failure is printed with a replay command, and its full
output is saved to a file. If a seed reveals a bug, write a unit test or a mutation for it.

These runners also run alone. Add --help for their options.

npm run explore -- simulate               run the deterministic simulator
npm run explore -- chaos                  kill, pause and partition broker processes under load
npm run explore -- fuzz                   send malformed and extreme requests`;

const flags = readFlags(help, {
  minutes: { type: 'string', default: '30' },
  only: { type: 'string', default: 'simulate,models,fuzz,chaos' },
});

interface Explorer {
  readonly name: string;
  /** Duration of one round. */
  readonly minutes: number;
  /** Returns the command line for one round. */
  readonly command: (options: { readonly seed: number; readonly minutes: number }) => readonly string[];
}

const modelTests = [
  'packages/raft/src/core/raft-core.test.ts',
  'packages/log/src/partition/partition-log.model.test.ts',
  'packages/log/src/partition/partition-log.fault-model.test.ts',
  'packages/log/src/compaction/compaction-model.test.ts',
  'packages/broker/src/replication/core/invariants.test.ts',
  'packages/coordinator/src/group/core/group-random.test.ts',
  'packages/coordinator/src/group/core/classic/classic-random.test.ts',
  'test/conformance/src/kafkajs-programs/kafkajs-programs.integration.test.ts',
];

const run = (runner: string, ...args: readonly string[]): string[] => [
  'node',
  'scripts/run.mjs',
  'explore',
  runner,
  ...args,
];

const explorers: readonly Explorer[] = [
  {
    name: 'simulate',
    minutes: 5,
    command: ({ seed, minutes }) => run('simulate', '--seed', `${seed}`, '--minutes', `${minutes}`, '--keep'),
  },
  { name: 'models', minutes: 1, command: () => ['node_modules/.bin/vitest', 'run', ...modelTests] },
  {
    name: 'fuzz',
    minutes: 2,
    command: ({ seed, minutes }) => run('fuzz', '--seed', `${seed}`, '--minutes', `${minutes}`),
  },
  {
    name: 'chaos',
    minutes: 2,
    command: ({ seed, minutes }) => run('chaos', '--seed', `${seed}`, '--minutes', `${minutes}`, '--quiet'),
  },
];

const chosen = flags.only.split(',').map((name) => {
  const found = explorers.find((explorer) => explorer.name === name.trim());
  if (found === undefined)
    throw new Error(`unknown runner "${name}"; expected one of ${explorers.map((one) => one.name).join(', ')}`);
  return found;
});
const logs = mkdtempSync(join(tmpdir(), 'tidelog-explore-'));
const findings: string[] = [];
const endsAt = Date.now() + Number(flags.minutes) * 60_000;
const leftMinutes = (): number => (endsAt - Date.now()) / 60_000;

for (let round = 0; leftMinutes() > 0; round++) {
  const explorer = chosen[round % chosen.length];
  if (explorer !== undefined) explore(explorer, round);
}
console.log(findings.length === 0 ? '\nexplore: nothing found' : `\nexplore: found\n${findings.join('\n')}`);
process.exitCode = findings.length === 0 ? 0 : 1;

function explore({ name, minutes, command }: Explorer, round: number): void {
  const seed = Math.floor(Math.random() * 0x7fff_0000);
  const limit = Math.max(0.2, Math.min(minutes, leftMinutes())).toFixed(1);
  const [program = '', ...args] = command({ seed, minutes: Number(limit) });
  const { status, stdout, stderr } = spawnSync(program, args, {
    encoding: 'utf8',
    maxBuffer: 1024 ** 3,
    env: { ...process.env, TIDELOG_SEED: `${seed}`, TIDELOG_SEEDS: '100' },
  });
  const output = stripVTControlCharacters(`${stdout}\n${stderr}`);
  const summary = output.split('\n').findLast((line) => /^(simulate: |socket: |chaos recovery| +Tests )/.test(line));
  console.log(`${name} from seed ${seed}, ${limit} min: ${summary?.trim() ?? ''}`);
  if (status === 0) return;
  const log = join(logs, `${round}-${name}.log`);
  writeFileSync(log, output);
  const failures = output.split('\n').filter((line) => /FAILED|^\w[\w ]*: .*(lost|twice)|Error: seed/.test(line));
  for (const line of failures.slice(0, 5)) console.log(`  ${line.trim()}`);
  const replays = new Set(Array.from(output.matchAll(/npm run explore -- .*--seed .*/g), ([line]) => line));
  const models = `TIDELOG_SEED=${seed} TIDELOG_SEEDS=100 npx vitest run ${modelTests.join(' ')}`;
  const runnerLines = replays.size > 0 ? [...replays] : [`${program} ${args.join(' ')}`];
  const lines = name === 'models' ? [models] : runnerLines;
  findings.push(...lines.map((line) => `  ${line}   # ${log}`));
}
