/** Connects a node's broker and controller to its continuous backup. */
import type { Broker } from '@tidelog/broker';
import type { Controller } from '@tidelog/controller';
import { NodeBackup, type BackupController, type TailSource } from '@tidelog/remote';
import type { NodeOptions, NodeParts } from '../node-parts.ts';

type BackupParts = NodeOptions & Pick<NodeParts, 'bucket' | 'config' | 'loader' | 'onStop'>;

export function startBackup(parts: BackupParts): Pick<NodeParts, 'backup' | 'ownership'> {
  const { bucket, config, loader, onStop } = parts;
  if (bucket === undefined) return { backup: undefined, ownership: undefined };
  const { settings, metadataLogDir: directory } = config;
  const backup = new NodeBackup({ ...parts, bucket, directory, settings });
  const { ownership } = backup;
  loader.addPublisher(ownership);
  onStop(() => ownership.stop());
  return { backup, ownership };
}

export function backUpBroker({ backup, config, onStop }: NodeParts, { replicas }: Broker): void {
  if (backup === undefined) return;
  const source: TailSource = {
    brokerId: config.nodeId,
    image: () => replicas.image,
    leaderOf: ({ topicId, partition }) => {
      const replica = replicas.getById(topicId, partition);
      if (replica?.log === undefined || replica.core.leader === undefined) return undefined;
      const { log, leaderEpoch, core } = replica;
      const { epochStartOffset } = replica.core.leader;
      return { log, leaderEpoch, epochStartOffset, isSuspended: !core.mayServe({ leaderOnly: true }) };
    },
  };
  onStop(backup.addBroker(source));
}

export function backUpController({ backup, realClusterId, onStop }: NodeParts, controller: Controller): void {
  if (backup === undefined) return;
  const adapted: BackupController = {
    get isActive() {
      return controller.isActive;
    },
    get image() {
      return controller.image;
    },
    commit: async (decide) => {
      await controller.write(
        ({ image }) => ({ records: decide(image), response: undefined }),
        () => undefined,
      );
    },
  };
  onStop(backup.addController(adapted, realClusterId));
}
