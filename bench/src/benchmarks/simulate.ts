/**
 * Measures the simulator's speed in virtual seconds per real second, as printed by `npm run simulate`. Each round runs
 * one seed of a three-broker cluster with load and faults.
 */
import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import type { Benchmark } from '../support/benchmark.ts';
import { atLeast, resultOf } from '../support/result.ts';

const root = resolve(import.meta.dirname, '../../..');

export const simulate: Benchmark = {
  name: 'simulate',
  description: 'simulator speed in virtual seconds per real second',
  async run({ rounds, note }) {
    const values: number[] = [];
    for (let seed = 1; seed <= rounds; seed++) {
      const output = await simulateSeed(seed);
      const speed = /(\d+) virtual seconds per second/.exec(output)?.[1];
      if (speed === undefined) throw new Error(`cannot parse the simulator's output: ${output}`);
      note(`seed ${seed}: ${speed}`);
      values.push(Number(speed));
    }
    const name = 'virtual seconds per second, three brokers';
    return [resultOf({ part: 'simulate', name, unit: 's/s', values, goals: atLeast(50) })];
  },
};

async function simulateSeed(seed: number): Promise<string> {
  const args = ['--conditions=source', 'test/simulation/src/main.ts', '--seed', String(seed)];
  const child = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString('utf8')));
  await new Promise<void>((done, fail) => void child.once('close', () => done()).once('error', fail));
  return output;
}
