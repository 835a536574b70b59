/** Runs the alert rule tests in deploy/alerts.test.yml with promtool. */
import { join } from 'node:path';
import { findPrometheus } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { runProgram } from './support/run-program.ts';

const prometheus = findPrometheus();
if (typeof prometheus !== 'string' && process.env['CI'] === 'true') throw new Error(prometheus.missing);

test.skipIf(typeof prometheus !== 'string')('the alert rules pass their promtool tests', async () => {
  const file = join(import.meta.dirname, '../../../deploy/alerts.test.yml');
  expect(await runProgram({ program: 'promtool', args: ['test', 'rules', file] })).toContain('SUCCESS');
});
