import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { tidelogCommand } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { pollOptions } from '../support/timeouts.ts';

test('tidelog demo loses and duplicates no order when a broker is killed', async () => {
  const { program, args } = tidelogCommand('demo', '--port', String(await freePorts(1)));
  const demo = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void demo.kill());
  let output = '';
  demo.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await expect.poll(() => output, pollOptions).toContain('Press k');
  demo.stdin.write('k');
  await expect.poll(() => output, pollOptions).toContain('Restarted broker');
  demo.stdin.write('q');
  expect(await once(demo, 'close')).toEqual([0, null]);
  expect(output).toMatch(/Final count: [1-9][\d,]* acknowledged, 0 lost, 0 duplicated/);
});
