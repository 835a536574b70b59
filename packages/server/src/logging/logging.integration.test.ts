import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { must } from '@tidelog/base';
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

/** Starts a process that runs `body` with a `logger`, and with `dropped()`, which reads the metric. */
function spawnLogger(body: string, stdout: 'pipe' | number): ChildProcess {
  const program = `
    import { once } from 'node:events';
    import { createLogger } from ${JSON.stringify(import.meta.resolve('./logging.ts'))};
    let dropped;
    const logger = createLogger({ level: 'info', base: {}, metrics: { counterOf: (_, read) => (dropped = read) } });
    await logger.open();
    ${body}
    process.disconnect();
  `;
  const args = ['--conditions=source', '--input-type=module', '-e', program];
  return spawn(process.execPath, args, { stdio: ['ignore', stdout, 'pipe', 'ipc'] });
}

const logThreeLines = `
  for (let i = 0; i < 3; i++) logger.info({}, 'lost');
  await logger.open();
  process.exitCode = 10 + dropped();
`;

test('lines are dropped and counted while the volume is full', async ({ skip }) => {
  skip(!existsSync('/dev/full'), 'needs /dev/full: run the test on Linux');
  const full = openSync('/dev/full', 'w');
  const child = spawnLogger(logThreeLines, full);
  closeSync(full);
  expect(await once(child, 'exit')).toEqual([13, null]);
});

test('lines are dropped and counted after the pipe is closed', async () => {
  const child = spawnLogger(logThreeLines, 'pipe');
  child.stdout?.destroy();
  expect(await once(child, 'exit')).toEqual([13, null]);
});

test('a stalled pipe does not block the process, and each line is either complete or counted', async () => {
  const child = spawnLogger(
    `for (let i = 0; i < 3000; i++) logger.info({ i }, 'x'.repeat(4000));
     process.send(dropped());
     await once(process, 'message');`,
    'pipe',
  );
  const [dropped] = (await once(child, 'message')) as [number];
  expect(dropped).toBeGreaterThan(0);
  const lines: { i?: number; dropped?: number }[] = [];
  for await (const line of createInterface(must(child.stdout))) {
    if (lines.push(JSON.parse(line)) === 3000 - dropped + 1) child.send('exit');
  }
  expect(lines.flatMap(({ i }) => i ?? [])).toEqual(Array.from({ length: 3000 - dropped }, (_, i) => i));
  expect(lines.flatMap((line) => line.dropped ?? [])).toEqual([dropped]);
});

test('waiting lines are written when the process exits abruptly', async () => {
  const child = spawnLogger(`logger.info({}, 'first'); logger.info({}, 'second'); process.exit(1);`, 'pipe');
  expect(await text(must(child.stdout))).toContain('second');
});

test.each([`await logger.exit(() => logger.error({}, 'the cause'))`, `throw new Error('the cause')`])(
  'a fatal error is logged although the buffer is full, and no other task runs: %s',
  async (fail) => {
    const child = spawnLogger(
      `while (dropped() === 0) logger.info({}, 'x'.repeat(4000));
       while (dropped() === 1) logger.info({}, '');
       setImmediate(() => process.exit(2));
       ${fail};`,
      'pipe',
    );
    const [stdout, stderr, exit] = await Promise.all([
      text(must(child.stdout)),
      text(must(child.stderr)),
      once(child, 'exit'),
    ]);
    expect(stdout.slice(-5000) + stderr).toMatch(/^\{"level":50.*the cause/m);
    expect(exit).toEqual([1, null]);
  },
);

test('a fatal error goes to standard error if standard output fails', async () => {
  const child = spawnLogger(`await logger.exit(() => logger.error({}, 'the cause'));`, 'pipe');
  child.stdout?.destroy();
  expect(await text(must(child.stderr))).toContain('"message":"the cause"');
});

test('a crash before pino has loaded keeps the earlier lines', () => {
  const program = `
    import { createLogger } from ${JSON.stringify(import.meta.resolve('./logging.ts'))};
    createLogger({ level: 'info', base: {} }).warn({}, 'earlier');
    throw new Error('crash');
  `;
  const args = ['--conditions=source', '--input-type=module', '-e', program];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout).toMatch(/earlier.*uncaught exception/s);
});
