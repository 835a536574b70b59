import { createNodeWorld, MemoryDisk, silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { toProperties } from '@tidelog/config';
import { Connection } from '@tidelog/net';
import { DescribeAcls } from '@tidelog/protocol';
import { scramClient } from '@tidelog/security/sasl';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { MetricsRegistry, TidelogNode } from '../index.ts';

test.each(['', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'])(
  'the implied controller listener of a secured node admits only that node, with the authorizer "%s"',
  async (authorizer) => {
    const [port = 0, controllerPort = 0] = await freePorts(2);
    const real = createNodeWorld();
    // The implied port is fixed, and another program may be using it.
    const moved = <T extends { port: number }>(to: T): T => (to.port === 9093 ? { ...to, port: controllerPort } : to);
    const network: typeof real.network = {
      ...real.network,
      listen: (address, ...rest) => real.network.listen(moved(address), ...rest),
      connect: (address, ...rest) => real.network.connect(moved(address), ...rest),
    };
    const world = { ...real, network, disk: new MemoryDisk({ wall: Date.now, defer: setImmediate }) };
    const mechanism = 'SCRAM-SHA-256';
    const texts = toProperties({
      listeners: `SASL_PLAINTEXT://127.0.0.1:${port}`,
      'http.listeners': '',
      'admin.listeners': '',
      'sasl.enabled.mechanisms': mechanism,
      'sasl.mechanism.inter.broker.protocol': mechanism,
      'sasl.users': 'self=secret',
      'sasl.node.user': 'self',
      'authorizer.class.name': authorizer,
      'super.users': 'User:self',
    });
    const options = { world, logger: { ...silentLogger, open: () => Promise.resolve(undefined) } };
    const onFatal = (error: unknown) => expect.unreachable(String(error));
    const node = await TidelogNode.start({ ...options, texts, metrics: new MetricsRegistry(), format: true, onFatal });
    onTestFinished(() => node.stop());
    const user = { username: 'self', password: 'secret' };
    await using kafka = new Kafka({ brokers: `127.0.0.1:${port}`, sasl: { mechanism, ...user } });
    await kafka.admin.alterUserScramCredentials({ self: { password: 'secret', mechanism } });

    const filter = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
    const request = { ...filter, resourceTypeFilter: 1, operation: 1, permissionType: 1 };
    for (const sasl of [undefined, scramClient(mechanism, user, world.random)]) {
      const connection = new Connection({
        ...options,
        clientId: 'test',
        host: 'localhost',
        port: 9093,
        security: { sasl },
      });
      await expect(connection.send(DescribeAcls, request).finally(() => connection.close())).rejects.toThrow(
        /SASL|closed/,
      );
    }
  },
);
