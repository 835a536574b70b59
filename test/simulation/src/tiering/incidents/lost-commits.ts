/** Finds the decisions to commit that an incident destroys, by reading the disks before and after it. */
import { decodeTransaction } from '@tidelog/coordinator';
import { Chunks, must, transactionTopic } from '@tidelog/base';
import { recordsOf, verifyCrc } from '@tidelog/protocol';
import { partitionId } from '@tidelog/remote';
import type { SimNode } from '../../cluster/sim-node.ts';
import { headersOf } from '../../oracle/deleted-records.ts';
import { segmentReaderOf } from '../../world/journal-files.ts';
import { epochMs } from '../../world/sim-timers.ts';
import { coordinatorCount, type Guarantee } from './records.ts';
import type { Site } from './site.ts';

interface Decision {
  readonly transactionalId: string;
  readonly time: number;
}

/** Runs `damage`, which must stop the nodes whose disks it changes. Returns what their recovery guarantees. */
export function damageDisks(site: Site, damage: () => void): Guarantee {
  const { production, consistentAt, checkpoints } = site;
  const topicId = must(production.upNodes[0]?.node?.broker?.broker.replicas.image.topics.get(transactionTopic)).id;
  const read = () =>
    Array.from({ length: coordinatorCount }, (_, partition) => {
      const backupEnd = checkpoints.at(-1)?.partitions.get(partitionId({ topicId, partition }))?.endOffset ?? 0;
      return new Map(production.nodes.map((node) => [node.id, commitsOn(node, partition, backupEnd)]));
    });
  const before = read();
  const running = production.upNodes;
  damage();
  const crashed = new Set(running.flatMap(({ id, state }) => (state === 'up' ? [] : id)));
  const after = read();
  production.hasLostRecords = true;
  site.firstCoordinators.clear();
  return {
    consistentAt,
    isConsistent: false,
    exemptsCommit({ transactionalId, coordinator, sentAt, acknowledgedAt }) {
      const matches = (one: Decision): boolean =>
        one.transactionalId === transactionalId && one.time >= Math.floor(sentAt) && one.time <= acknowledgedAt;
      const holders = (logs: typeof before): number[] =>
        [...must(logs[coordinator])].flatMap(([id, commits]) => (commits.some(matches) ? id : []));
      // The logs are read from the end of the backup, so a checkpoint has any other decision.
      if (holders(before).length === 0) return false;
      const survivors = holders(after);
      const elected = must(site.firstCoordinators.get(coordinator));
      // A replica that has crashed leaves the ISR and the ELR, so only an unclean election can choose it.
      const isDropped = !survivors.includes(elected) && [elected, ...survivors].every((id) => crashed.has(id));
      if (survivors.length > 0 && !isDropped) return false;
      production.exempt(survivors.length === 0 ? 'rolled-back commit' : 'commit dropped by an unclean election');
      return true;
    },
  };
}

/** Returns the commits in a node's log, from an offset up to the first batch that is torn or missing. */
function commitsOn(node: SimNode, partition: number, from: number): Decision[] {
  const commits: Decision[] = [];
  let next = from;
  for (const { volume, path } of segmentFilesOf(node, `${transactionTopic}-${partition}`)) {
    let rest = segmentReaderOf(volume)(path);
    for (const header of headersOf(rest)) {
      const batch = Chunks.of(rest.subarray(0, header.sizeInBytes));
      rest = rest.subarray(header.sizeInBytes);
      if (header.baseOffset > next || !verifyCrc(batch, 0, header)) return commits;
      if (header.nextOffset <= from) continue;
      next = header.nextOffset;
      for (const { key, value } of recordsOf(batch)) {
        const record = key === null ? undefined : decodeTransaction(key, value);
        if (record?.value?.status === 'PrepareCommit')
          commits.push({ transactionalId: record.transactionalId, time: record.value.updatedAt - epochMs });
      }
    }
    if (rest.length > 0) break;
  }
  return commits;
}

/** Lists the segment files of a partition, oldest first. */
export function segmentFilesOf({ dataVolumes }: SimNode, partition: string) {
  return dataVolumes.flatMap((volume) => {
    const { disk, mountPoint } = volume;
    const directory = `${mountPoint}/${partition}`;
    const names = volume.withoutFaults(() => (disk.stat(directory) === undefined ? [] : disk.list(directory)));
    return names
      .filter((name) => name.endsWith('.log'))
      .sort()
      .map((name) => ({ volume, path: `${directory}/${name}`, baseOffset: Number.parseInt(name, 10) }));
  });
}
