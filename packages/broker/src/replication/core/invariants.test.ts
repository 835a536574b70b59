/** Randomized invariant tests for replication. Each seed produces one execution, and a failure reports its seed. */
import { modelSeeds } from '@tidelog/base';
import { expect, test } from 'vitest';
import { PartitionModel, type ModelReplica } from '../../testing/partition-model.ts';

const seeds = modelSeeds(50);
const steps = 400;

/** Returns the leader that the controller elected, or undefined until that replica has applied the election. */
function leaderOf(model: PartitionModel): ModelReplica | undefined {
  const leader = model.replica(model.decided.leader);
  return leader.core.role === 'leader' && leader.core.leaderEpoch === model.decided.leaderEpoch ? leader : undefined;
}

/** Checks that every leader candidate, in the ISR (KIP-497) or the ELR (KIP-966), has all acknowledged records. */
function checkAcknowledged(model: PartitionModel, seed: number): void {
  for (const id of [...model.decided.isr, ...model.decided.eligible]) {
    for (const [offset, value] of model.acknowledged) {
      const found = model.replica(id).log.entries[offset]?.value;
      if (found !== value) {
        throw new Error(
          `seed ${seed}: leader candidate ${id} has ${found} at offset ${offset}, but ${value} was acknowledged`,
        );
      }
    }
  }
}

/** Checks that replicas have identical records below their high watermarks. */
function checkAgreement(model: PartitionModel, seed: number): void {
  const [first, ...others] = model.replicas;
  for (const other of others) {
    const common = Math.min(first?.log.highWatermark ?? 0, other.log.highWatermark);
    for (let offset = 0; offset < common; offset++) {
      const values = [first?.log.entries[offset]?.value, other.log.entries[offset]?.value];
      if (values[0] !== values[1])
        throw new Error(
          `seed ${seed}: replicas committed different values at offset ${offset}: ${values.join(' and ')}`,
        );
    }
  }
}

/** Checks that committed records exist on at least min.insync.replicas replicas (KIP-966). */
function checkCopies(model: PartitionModel, seed: number): void {
  for (const { core } of model.replicas) {
    const committed = core.leader?.highWatermark ?? 0;
    const copies = model.replicas.filter((replica) => replica.log.logEndOffset >= committed).length;
    if (committed > 0 && copies < 2)
      throw new Error(`seed ${seed}: high watermark ${committed} is reached by only ${copies} replicas`);
  }
}

test('acknowledged records survive every failover, and all replicas agree on committed records', () => {
  let acknowledged = 0;
  let elections = 0;
  for (const seed of seeds) {
    const model = new PartitionModel(seed, { replicas: 3, minInsyncReplicas: 2 });
    for (let step = 0; step < steps; step++) {
      model.step();
      checkAcknowledged(model, seed);
      checkAgreement(model, seed);
      checkCopies(model, seed);
    }
    acknowledged += model.acknowledged.size;
    elections += model.decided.leaderEpoch;
  }
  // Make sure that the executions contained enough writes and elections to be meaningful.
  expect(acknowledged).toBeGreaterThan(seeds.length * 5);
  expect(elections).toBeGreaterThan(seeds.length);
});

test('acknowledged records survive every failover while min.insync.replicas is raised and lowered', () => {
  let elections = 0;
  for (const seed of seeds) {
    const model = new PartitionModel(seed, { replicas: 3, minInsyncReplicas: 1, isReconfigured: true });
    for (let step = 0; step < steps; step++) {
      model.step();
      checkAcknowledged(model, seed);
      checkAgreement(model, seed);
    }
    elections += model.decided.leaderEpoch;
  }
  expect(elections).toBeGreaterThan(seeds.length);
});

test('the high watermark of a leader never decreases', () => {
  for (const seed of seeds) {
    const model = new PartitionModel(seed, { replicas: 3, minInsyncReplicas: 1 });
    const seen = new Map<number, number>();
    for (let step = 0; step < steps; step++) {
      model.step();
      for (const { core } of model.replicas) {
        if (core.leader === undefined) continue;
        const { leaderEpoch, highWatermark, logEndOffset } = core.leader;
        expect(highWatermark, `seed ${seed}`).toBeGreaterThanOrEqual(seen.get(leaderEpoch) ?? 0);
        expect(highWatermark, `seed ${seed}`).toBeLessThanOrEqual(logEndOffset);
        seen.set(leaderEpoch, highWatermark);
      }
    }
  }
});

test('once all messages are delivered, all replicas are in the ISR and have identical logs', () => {
  for (const seed of seeds) {
    const model = new PartitionModel(seed, { replicas: 3, minInsyncReplicas: 2 });
    for (let step = 0; step < steps; step++) model.step();
    model.settle();
    const leader = leaderOf(model);
    expect(model.decided.isr.length, `seed ${seed}`).toBe(3);
    expect(leader?.log.highWatermark, `seed ${seed}`).toBe(leader?.log.logEndOffset);
    for (const replica of model.replicas) expect(replica.log.entries, `seed ${seed}`).toEqual(leader?.log.entries);
  }
});
