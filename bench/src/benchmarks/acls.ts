/**
 * Measures the cost of authorization: produce throughput with 10,000 ACLs, compared with a broker without an
 * authorizer.
 */
import { must } from '@tidelog/core';
import { connectTo, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType, CreateAcls } from '@tidelog/protocol';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { resultOf } from '../support/result.ts';
import { fastDeletion, runRound, type Contender } from '../support/time-slices.ts';

/**
 * Allow access to resources that have no ACLs. Otherwise the node's own requests would be denied, because they arrive
 * as User:ANONYMOUS and this benchmark creates no ACLs on the cluster resource.
 */
const settings = {
  ...fastDeletion,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};
const count = 10_000;
const atOnce = 1000;

/** The first ACL allows the load generator. Half of all ACLs use a prefix pattern that matches the measured topics. */
const acls = Array.from({ length: count }, (_, i) => ({
  resourceType: AclResourceType.TOPIC,
  resourceName: i % 2 === 0 ? 'bench-' : `topic-${i}`,
  resourcePatternType: i % 2 === 0 ? AclPatternType.PREFIXED : AclPatternType.LITERAL,
  principal: i === 0 ? 'User:ANONYMOUS' : `User:user-${i}`,
  host: '*',
  operation: AclOperationCode.ALL,
  permissionType: AclPermissionType.ALLOW,
}));

const shape = { recordBytes: 1024, requestBytes: 16 << 10, requests: 60_000, inFlight: 64 };

export const authorization: Benchmark = {
  name: 'acls',
  description: 'produce throughput with 10,000 ACLs, compared with no authorizer',
  async run({ rounds }) {
    using load = new ChildProgram('load.ts');
    const throughputs = { none: [] as number[], withAcls: [] as number[] };
    // Start and warm up new brokers in each round. Identical processes differ in speed by a few percent, which would
    // bias the comparison if every round used the same ones.
    for (let round = 0; round < rounds; round++) {
      await using none = await prepareBroker(tidelog, fastDeletion);
      await using withAcls = await prepareBroker(tidelog, settings);
      const contenders = await Promise.all([start(none, []), start(withAcls, acls)]);
      const measure = () => runRound(contenders, { load, shape, slices: 120, fetches: false });
      await measure();
      const [without, within] = (await measure()).produce;
      throughputs.none.push(must(without).mebibytesPerSecond);
      throughputs.withAcls.push(must(within).mebibytesPerSecond);
      for (const { connection } of contenders) connection.close();
    }
    const against = { name: 'no authorizer', values: throughputs.none };
    const goals = [{ kind: 'atLeast', value: 0.98, of: 'ratio' }] as const;
    const name = 'produce, 1 KiB records, 16 KiB batches';
    return [resultOf({ part: 'acls', name, unit: 'MiB/s', values: throughputs.withAcls, against, goals })];
  },
};

async function start(broker: NodeProcess, entries: typeof acls): Promise<Contender> {
  broker.spawn();
  const connection = connectTo(broker.port);
  await firstAcknowledgedRecord(connection, 'warm');
  for (let at = 0; at < entries.length; at += atOnce) {
    const { results } = await connection.send(CreateAcls, { creations: entries.slice(at, at + atOnce) });
    if (results.some(({ errorCode }) => errorCode !== 0)) throw new Error('CreateAcls returned an error');
  }
  return { broker, connection, usesTls: false };
}
