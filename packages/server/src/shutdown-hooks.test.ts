import { expect, test } from 'vitest';
import { ShutdownHooks } from './shutdown-hooks.ts';

test('hooks run once, in reverse order of registration', async () => {
  const stops = new ShutdownHooks();
  const stopped: string[] = [];
  stops.add(() => void stopped.push('store'));
  stops.add(async () => void stopped.push('listener'));
  await Promise.all([stops.run(), stops.run()]);
  expect(stopped).toEqual(['listener', 'store']);
});

test('a failing hook does not prevent the others from running and is reported at the end', async () => {
  const stops = new ShutdownHooks();
  const stopped: string[] = [];
  stops.add(() => void stopped.push('store'));
  stops.add(() => Promise.reject(new Error('the listener cannot be closed')));
  stops.add(() => void stopped.push('broker'));
  await expect(stops.run()).rejects.toThrow('the listener cannot be closed');
  expect(stopped).toEqual(['broker', 'store']);
});

test('multiple failures are reported in one AggregateError', async () => {
  const stops = new ShutdownHooks();
  for (const what of ['one', 'other']) stops.add(() => Promise.reject(new Error(what)));
  await expect(stops.run()).rejects.toMatchObject({ errors: [new Error('other'), new Error('one')] });
});
