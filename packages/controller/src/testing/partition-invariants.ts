/** Asserts the invariants of every partition in the image. `checkStep` asserts those of a state transition. */
import { assert } from '@tidelog/base';
import { isElrEnabled, type MetadataImage, type PartitionImage, type TopicImage } from '@tidelog/metadata';
import { hasDuplicates } from '../core/lists.ts';
import { noLeader } from '../core/partition-change.ts';

export function checkImage(image: MetadataImage): void {
  for (const topic of image.topics) {
    assert(image.topics.get(topic.name) === topic, `topic ${topic.name} is missing from the index by name`);
    for (const [id, partition] of topic.partitions) checkPartition(image, topic, id, partition);
  }
}

function checkPartition(image: MetadataImage, topic: TopicImage, id: number, partition: PartitionImage): void {
  const { replicas, isr, elr, leader, addingReplicas, removingReplicas, directories, lastKnownElr } = partition;
  const check = (condition: boolean, message: string): void =>
    assert(condition, () => `${topic.name}-${id}: ${message}: ${JSON.stringify(partition)}`);
  check(!hasDuplicates(replicas) && !hasDuplicates(isr) && !hasDuplicates(elr), 'duplicate broker ID');
  check(
    isr.every((broker) => replicas.includes(broker)),
    'an ISR member is not a replica',
  );
  check(
    elr.every((broker) => replicas.includes(broker)),
    'an ELR member is not a replica',
  );
  check(!elr.some((broker) => isr.includes(broker)), 'the ELR and the ISR overlap');
  check(leader === noLeader || isr.includes(leader), 'the leader is not in the ISR');
  check(leader === noLeader || image.cluster.isActive(leader), 'the leader is fenced, shutting down or unknown');
  check(
    addingReplicas.every((broker) => replicas.includes(broker)),
    'an adding replica is not in the replica list',
  );
  check(
    removingReplicas.every((broker) => replicas.includes(broker)),
    'a removing replica is not in the replica list',
  );
  check(!addingReplicas.some((broker) => removingReplicas.includes(broker)), 'a replica is both adding and removing');
  check(directories.length === replicas.length, 'directory count differs from replica count');
  if (isElrEnabled(image)) {
    check(
      isr.every((broker) => image.cluster.isActive(broker)),
      'an inactive broker is in the ISR',
    );
    check(isr.length > 0 || leader === noLeader, 'the partition has a leader but an empty ISR');
    check(leader === noLeader || lastKnownElr.length === 0, 'lastKnownElr is set although there is a leader');
  } else {
    check(isr.length > 0 || lastKnownElr.length > 1, 'the ISR is empty with ELR disabled and no disk lost');
    check(elr.length === 0, 'the ELR is not empty although ELR is disabled');
  }
}

/** Asserts that each partition transition is valid. Set `alteredIsr` if AlterPartition may have expanded an ISR. */
export function checkStep(
  before: MetadataImage,
  after: MetadataImage,
  options: { readonly alteredIsr: boolean },
): void {
  for (const topic of after.topics) {
    for (const [id, partition] of topic.partitions) {
      const previous = before.topics.partition(topic.id, id);
      if (previous !== undefined && previous !== partition)
        checkTransition(`${topic.name}-${id}`, previous, partition, options);
    }
  }
}

function checkTransition(
  name: string,
  before: PartitionImage,
  after: PartitionImage,
  { alteredIsr }: { readonly alteredIsr: boolean },
): void {
  const check = (condition: boolean, message: string): void =>
    assert(condition, () => `${name}: ${message}: ${JSON.stringify(before)} -> ${JSON.stringify(after)}`);
  check(after.partitionEpoch > before.partitionEpoch, 'the partition epoch was not bumped');
  check(after.leaderEpoch >= before.leaderEpoch, 'the leader epoch decreased');
  check(
    after.leader === before.leader || after.leaderEpoch > before.leaderEpoch,
    'the leader changed without an epoch bump',
  );
  const removed = before.replicas.some((broker) => !after.replicas.includes(broker));
  check(!removed || after.leaderEpoch > before.leaderEpoch, 'a replica was removed without a leader epoch bump');
  if (alteredIsr) return;
  const isUnclean = after.leaderRecoveryState === 1;
  const hadAll = [...before.isr, ...before.elr];
  check(isUnclean || after.isr.every((broker) => hadAll.includes(broker)), 'an out-of-sync replica joined the ISR');
  check(
    isUnclean || after.leader === noLeader || hadAll.includes(after.leader),
    'an out-of-sync replica is the leader',
  );
}
