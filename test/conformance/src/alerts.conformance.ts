/** The alert rules, judged by Prometheus' own tool: what they mean is in deploy/alerts.test.yml. */
import { join } from 'node:path';
import { findPrometheus } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { runProgram } from './support/shell.ts';

const prometheus = findPrometheus();
if (typeof prometheus !== 'string' && process.env['CI'] === 'true') throw new Error(prometheus.missing);

test.skipIf(typeof prometheus !== 'string')('a broker that is stopped sets off its alert and no other', async () => {
  const file = join(import.meta.dirname, '../../../deploy/alerts.test.yml');
  expect(await runProgram({ program: 'promtool', args: ['test', 'rules', file] })).toContain('SUCCESS');
});
