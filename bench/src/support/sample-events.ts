import { createHash } from 'node:crypto';

const actions = ['view', 'click', 'search', 'purchase'];

/**
 * Returns distinct JSON events of exactly 100 bytes each. They contain random IDs, so that they compress like real
 * events. Identical values would compress to almost nothing.
 */
export function sampleEvents(count: number): Buffer[] {
  return Array.from({ length: count }, (_, i) => {
    const random = createHash('sha256').update(String(i)).digest();
    const event = {
      time: 1_800_000_000_000 + 7 * i,
      user: random.readUInt32BE(0) % 1_000_000,
      action: actions[random.readUInt8(4) % actions.length],
      session: '',
    };
    const session = random.toString('hex', 5).slice(0, 100 - JSON.stringify(event).length);
    return Buffer.from(JSON.stringify({ ...event, session }));
  });
}
