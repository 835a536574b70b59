/** Runs the alert rule tests in deploy/alerts.test.yml with promtool. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requireTools } from './support/requirements.ts';
import { runProgram } from './support/run-program.ts';

test('the alert rules pass their promtool tests', requireTools('prometheus'), async () => {
  const file = join(import.meta.dirname, '../../../deploy/alerts.test.yml');
  expect(await runProgram({ program: 'promtool', args: ['test', 'rules', file] })).toContain('SUCCESS');
});
