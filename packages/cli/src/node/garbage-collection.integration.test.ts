import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

test('the young generation stays small when small requests allocate many objects', () => {
  const script = `
    import { setImmediate } from 'node:timers/promises';
    import { getHeapSpaceStatistics } from 'node:v8';
    import { receivedBuffersCollector } from ${JSON.stringify(import.meta.resolve('./garbage-collection.ts'))};
    const onReceived = receivedBuffersCollector();
    let peak = 0;
    for (let read = 0; read < 2000; read++) {
      globalThis.garbage = new Array(4096).fill(read);
      onReceived(100);
      await setImmediate();
      const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
      if (read >= 1000) peak = Math.max(peak, young.space_used_size);
    }
    console.log(peak);`;
  const flags = ['--min-semi-space-size=32', '--max-semi-space-size=32', '--conditions=source', '--input-type=module'];
  const peakBytes = Number(execFileSync(process.execPath, [...flags, '--eval', script], { encoding: 'utf8' }));
  expect(peakBytes).toBeLessThan(12 * 1024 * 1024);
});
