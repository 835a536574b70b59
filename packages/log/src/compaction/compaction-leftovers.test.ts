/** A start that clears away what a compaction has left is cut short itself. */
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

test('the index of a cleaned segment that is thrown away never becomes that of the old one', async () => {
  const fixture = await LogFixture.open();
  const { disk } = fixture.world;
  fixture.put(fixture.log(), ['a']);
  await fixture.restart();
  const base = '/data/t-0/00000000000000000000';
  const before = disk.readFile(`${base}.timeindex`);
  disk.replaceFile(`${base}.log.cleaned`, Buffer.alloc(0));
  disk.replaceFile(`${base}.timeindex.swap`, Buffer.alloc(0));
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  const remove = disk.remove.bind(disk);
  disk.remove = (path) => {
    remove(path);
    if (path.endsWith('.cleaned')) throw new Error('killed');
  };
  await expect(fixture.openStore()).rejects.toThrow('killed');
  disk.remove = remove;
  expect(disk.stat(`${base}.timeindex.swap`)).toBeUndefined();
  expect(disk.readFile(`${base}.timeindex`)).toEqual(before);
});
