import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { logLevelOf, nodeIdOf } from './logging.ts';

test('log.level sets the log level, which defaults to info', () => {
  expect(logLevelOf(new Map([['log.level', 'debug']]))).toBe('debug');
  expect(logLevelOf(new Map())).toBe('info');
});

test('the logged node ID is node.id, or 1 for an unconfigured single-node cluster', () => {
  expect(nodeIdOf(new Map([['node.id', '7']]))).toBe(7);
  expect(nodeIdOf(new Map())).toBe(1);
});

test('terminal control characters are escaped in JSON output and parse back unchanged', () => {
  const fields = { clientId: 'a\u0000\u001b[2J\u007f\u009b2J\u2028\u202e\u2066ü漢😀' };
  const program = `
    import { createLogger } from ${JSON.stringify(import.meta.resolve('./logging.ts'))};
    const logger = createLogger({ level: 'info', base: {} });
    logger.warn(${JSON.stringify(fields)}, 'said');
    await logger.open();
  `;
  const output = execFileSync(process.execPath, ['--conditions=source', '--input-type=module', '-e', program], {
    encoding: 'utf8',
  });
  // eslint-disable-next-line no-control-regex
  expect(output.trimEnd()).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/);
  expect(JSON.parse(output)).toMatchObject({ ...fields, message: 'said' });
});

test('long values, lists and errors are truncated, and the other fields are kept', () => {
  const program = `
    import { createLogger } from ${JSON.stringify(import.meta.resolve('./logging.ts'))};
    const logger = createLogger({ level: 'info', base: {} });
    const long = 'x'.repeat(100_000);
    const err = Object.assign(new TypeError(long, { cause: new Error(long) }), { code: 'E', detail: long });
    const numbers = Array.from({ length: 100_000 }, (_, i) => i);
    logger.warn({ group: long, nested: { names: Array(1000).fill(long) }, numbers, err, host: '10.0.0.7' }, long);
    await logger.open();
  `;
  const output = execFileSync(process.execPath, ['--conditions=source', '--input-type=module', '-e', program], {
    encoding: 'utf8',
  });
  expect(output.length).toBeLessThan(40_000);
  expect(JSON.parse(output)).toMatchObject({
    group: `${'x'.repeat(1024)}... (100000 characters)`,
    err: { type: 'TypeError', code: 'E', message: expect.stringContaining('xxx') },
    host: '10.0.0.7',
  });
});
