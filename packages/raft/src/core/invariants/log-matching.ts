/**
 * Log matching: if two logs have a record with the same offset and epoch, they are identical up to that record (Raft,
 * figure 3 and section 5.3). The check is inductive: the offset and epoch of a batch must determine its content and the
 * epoch of the preceding batch.
 */
import type { LogBatch } from '../log-batch.ts';
import { contentOf, type Invariant } from './invariant.ts';

export function logMatching(): Invariant {
  const known = new Map<string, string>();
  const checked = new Map<string, LogBatch>();
  return {
    name: 'log matching',
    source: 'Raft 5.3',
    check(members) {
      for (const { name, batches } of members) {
        const last = batches.at(-1);
        const until = checked.get(name);
        if (last === undefined || last === until) continue;
        for (let i = batches.length - 1; i >= 0; i--) {
          const batch = batches[i];
          if (batch === undefined || batch === until) break;
          const key = `${batch.baseOffset}@${batch.epoch}`;
          const before = batches[i - 1];
          // The first batch after a snapshot has no predecessor to compare.
          const link = before === undefined ? '' : String(before.epoch);
          const previous = known.get(key);
          const content = contentOf(batch);
          if (previous !== undefined) {
            const [otherLink = '', otherContent] = previous.split('|');
            if (otherContent !== content)
              return `batch ${key} on ${name} differs from the same batch on another member`;
            if (link !== '' && otherLink !== '' && otherLink !== link) {
              return `batch ${key} follows epoch ${link} on ${name} but epoch ${otherLink} on another member`;
            }
          }
          if (previous === undefined || link !== '') known.set(key, `${link}|${content}`);
        }
        checked.set(name, last);
      }
      return undefined;
    },
  };
}
