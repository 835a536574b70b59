/** A fixture for directed tests of job queues, whose programs run in virtual time. */
import type { Kafka } from '@tidelog/client';
import { SeededRandom } from '@tidelog/base';
import { expect } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { Application } from '../workload/application.ts';

type Program<Result> = (kafka: Kafka, application: Application) => Promise<Result>;

export interface QueueCluster {
  readonly cluster: SimCluster;
  /** Runs a program in a new process, which is killed when the program ends. */
  readonly run: <Result>(program: Program<Result>) => Promise<Result>;
}

export async function start(brokers: number, overrides: Record<string, string> = {}): Promise<QueueCluster> {
  const random = new SeededRandom(1);
  const picked = { ...pickSettings(random), ...withoutOptionalFeatures, separateMetadataVolume: true };
  const replication = { brokers, replicationFactor: brokers, minInsyncReplicas: Math.min(brokers, 2) };
  const cluster = new SimCluster({
    random,
    settings: { ...picked, ...replication, overrides },
    onLine: () => undefined,
  });
  let number = 0;
  const run = async <Result>(program: Program<Result>): Promise<Result> => {
    const application = new Application({ cluster, random: random.fork(), name: `c${++number}`, number });
    const results: Result[] = [];
    application.run(
      async () => void results.push(await program(application.kafka, application)),
      (error) => error && cluster.fail(error),
    );
    await cluster.runUntil(() => results.length > 0, 300_000);
    application.kill({ announced: true });
    expect([cluster.violation, results.length]).toEqual([undefined, 1]);
    return results[0] as Result;
  };
  for (const node of cluster.allNodes) node.start();
  await cluster.runUntil(() => false, 5000);
  return { cluster, run };
}
