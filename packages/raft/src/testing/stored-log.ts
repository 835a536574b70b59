import { metadataTopic, metadataTopicId, silentLogger, zeroUuid } from '@tidelog/base';
import { defaultLogConfig, LogStore, type PartitionLog } from '@tidelog/log';
import type { TestWorld } from '@tidelog/log/testing';

/** Opens or creates the metadata log on the world's disk. */
export async function openStoredLog(world: TestWorld): Promise<PartitionLog> {
  const config = { ...defaultLogConfig, flushBeforeAck: true };
  const logDirs = [{ path: '/a', directoryId: zeroUuid }];
  const store = await world.run(
    LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } }),
  );
  const log = store.create({ topic: metadataTopic, topicId: metadataTopicId, partition: 0, config });
  await world.run(log.filesSettled());
  return log;
}
