/** Starts a test cluster and a client that all tests in a file share. */
import { createCluster, type ClusterOptions, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll } from 'vitest';
import { Kafka } from '../index.ts';

/** The shared cluster and client. They are available once the first test starts. */
export interface SharedCluster {
  readonly servers: TestCluster;
  readonly kafka: Kafka;
}

export function shareCluster(options?: ClusterOptions): SharedCluster {
  let servers: TestCluster;
  let kafka: Kafka;
  beforeAll(async () => {
    servers = await createCluster(options);
    kafka = new Kafka(servers.bootstrap);
  });
  afterAll(async () => {
    await kafka.close();
    await servers[Symbol.asyncDispose]();
  });
  return {
    get servers() {
      return servers;
    },
    get kafka() {
      return kafka;
    },
  };
}
