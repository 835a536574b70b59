import { expect, test } from 'vitest';
import { ShutdownHooks } from './shutdown-hooks.ts';

test('hooks run once, in reverse order of registration', async () => {
  const hooks = new ShutdownHooks();
  const stopped: string[] = [];
  hooks.add(() => void stopped.push('store'));
  hooks.add(async () => void stopped.push('listener'));
  await Promise.all([hooks.run(), hooks.run()]);
  expect(stopped).toEqual(['listener', 'store']);
});

test('a failing hook does not prevent the others from running and is reported at the end', async () => {
  const hooks = new ShutdownHooks();
  const stopped: string[] = [];
  hooks.add(() => void stopped.push('store'));
  hooks.add(() => Promise.reject(new Error('the listener cannot be closed')));
  hooks.add(() => void stopped.push('broker'));
  await expect(hooks.run()).rejects.toThrow('the listener cannot be closed');
  expect(stopped).toEqual(['broker', 'store']);
});

test('multiple failures are reported in one AggregateError', async () => {
  const hooks = new ShutdownHooks();
  for (const what of ['one', 'other']) hooks.add(() => Promise.reject(new Error(what)));
  await expect(hooks.run()).rejects.toMatchObject({ errors: [new Error('other'), new Error('one')] });
});
