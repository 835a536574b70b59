/** The bugs that the mirror's oracle must detect, each with the kind of run that exposes it. */
import { BatchBuilder, Journal, MirroredPartition } from '@tidelog/mirror/testing';
import { redefine, together, wrap } from '../mutations/mutating.ts';
import type { SearchedMutation } from '../mutations/mutation-search.ts';
import { mirrorFaultMs, runMirrorSeed } from './run-mirror-seed.ts';
import type { Scenario } from './scenario.ts';

function runWith(choices: Partial<Scenario>): Required<Pick<SearchedMutation, 'run' | 'faultMs'>> {
  const scenario = { sourceNodes: [1], targetNodes: 1, returns: false, recordAgeMs: 0, ...choices };
  return { faultMs: mirrorFaultMs, run: (options) => runMirrorSeed({ ...options, scenario }) };
}

export const mirrorMutations: readonly Required<SearchedMutation>[] = [
  {
    name: 'the mirror sends records before their numbers are in the journal',
    breaks: ['false problem'],
    ...runWith({ merge: false, hasLateRequests: false, fault: 'mirror kill' }),
    apply: () =>
      wrap(
        Journal.prototype,
        'save',
        (original) =>
          function (this: Journal) {
            const saved = original.call(this);
            // Only the copier's save is affected. The others would fail in unrelated ways.
            if (new Error('caller').stack?.includes('#copy ') !== true) return saved;
            saved.catch(() => undefined);
            return Promise.resolve();
          },
      ),
  },
  {
    name: 'the mirror resends a batch without locating the copy',
    breaks: ['record copied twice'],
    ...runWith({ merge: true, hasLateRequests: false, recordAgeMs: 172_800_000, fault: 'link outage' }),
    apply: () => wrap(MirroredPartition.prototype, 'onTargetEnd', () => () => undefined),
  },
  {
    name: 'the mirror keeps a plan whose records were removed',
    breaks: ['record copied twice', 'record not copied'],
    ...runWith({ merge: true, hasLateRequests: false, fault: 'link outage' }),
    apply: () =>
      wrap(
        MirroredPartition.prototype,
        'matchesPlan',
        (original) =>
          function (this: MirroredPartition, ranges, nextOffset) {
            return ranges.length > 0 || original.call(this, ranges, nextOffset);
          },
      ),
  },
  {
    name: 'the mirror translates a group offset to the record after the next one',
    breaks: ['group not at its next record'],
    ...runWith({ merge: false, targetHasGaps: false }),
    apply: () =>
      wrap(
        MirroredPartition.prototype,
        'translate',
        (original) =>
          function (this: MirroredPartition, offset) {
            return original.call(this, offset + 1);
          },
      ),
  },
  {
    name: 'the mirror moves a record into the gap before it',
    breaks: ['offset changed'],
    ...runWith({ merge: false, targetHasGaps: true, fault: 'link outage' }),
    apply: () => {
      // The gap moves to the next record of the same source batch, so the end offsets stay equal.
      let postponed = 0;
      return wrap(
        BatchBuilder.prototype,
        'append',
        (original) =>
          function (this: BatchBuilder, record, codec, gap) {
            const isLast = record.end === record.bytes.length;
            const skipped = postponed + (isLast ? gap : 0);
            postponed = isLast ? 0 : gap;
            original.call(this, record, codec, skipped);
          },
      );
    },
  },
  {
    name: 'the cutover deletes the first copied record',
    breaks: ['copied record deleted'],
    ...runWith({ merge: false, targetHasGaps: true, fault: 'link outage' }),
    apply: (target) => {
      let excess = 0;
      return together(
        target.watchLog(({ message }) => {
          if (message === 'the cutover begins') excess = 1;
        }),
        redefine(MirroredPartition.prototype, 'firstOffset', function firstOffset() {
          return (this.checkpoint.gaps?.firstOffset ?? 0) + excess;
        }),
      );
    },
  },
  {
    name: 'the mirror forgets its unconfirmed offset commits',
    breaks: ['group not at its next record'],
    ...runWith({ merge: false, hasLateRequests: true, fault: 'delayed request' }),
    apply: () =>
      wrap(
        Journal.prototype,
        'set',
        (original) =>
          function (this: Journal, key, value) {
            if (key.startsWith('group/')) Object.assign(value, { unconfirmed: [] });
            original.call(this, key, value);
          },
      ),
  },
];
