import { expect, test } from 'vitest';
import { UnsentRegions } from './unsent-regions.ts';

test('a disconnect releases the unsent regions of that connection only', () => {
  const unsent = new UnsentRegions();
  const released: string[] = [];
  const onSent = new Map<string, () => void>();
  const onDisconnect: (() => void)[] = [];
  for (const [name, connectionId] of Object.entries({ sent: 1, stalled: 1, other: 2 })) {
    unsent.add(
      {
        connectionId,
        onSent: (callback) => void onSent.set(name, callback),
        onDisconnect: (callback) => void onDisconnect.push(callback),
      },
      { release: () => void released.push(name) },
    );
  }
  expect(onDisconnect).toHaveLength(2);
  onSent.get('sent')?.();
  onDisconnect[0]?.();
  expect(released).toEqual(['stalled']);
});
