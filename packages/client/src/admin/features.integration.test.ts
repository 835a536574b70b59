import { ApiVersions } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { Kafka } from '../kafka.ts';

test('describeFeatures waits until a starting broker has loaded the finalized features', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  for (const id of [1, 2, 3]) cluster.kill(id);
  const first = cluster.restart(1);
  const answered = Promise.withResolvers<void>();
  const onCompleted = ({ api, error }: RequestEvent): void => {
    if (api === ApiVersions && error === undefined) answered.resolve();
  };
  await using kafka = new Kafka({ brokers: cluster.bootstrapBrokers, requestListener: { onCompleted } });
  const features = kafka.admin.describeFeatures();
  await answered.promise;
  await Promise.all([first, cluster.restart(2)]);
  expect((await features)['transaction.version']?.level).toBe(2);
});
