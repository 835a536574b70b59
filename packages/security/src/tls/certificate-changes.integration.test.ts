import { Kafka, routeTo } from '@tidelog/client';
import { testCa, testNode, testRenewedNode } from '@tidelog/base';
import { AlterConfigs, ErrorCode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { X509Certificate } from 'node:crypto';
import { connect } from 'node:tls';
import { expect, test } from 'vitest';

const key = 'listener.name.plaintext.ssl.keystore';

test('a running broker accepts a new certificate and rejects an unusable one', async () => {
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': testCa,
  };
  await using cluster = await createCluster({ settings });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, tls: { ca: [testCa] } });
  const set = ({ cert }: typeof testNode): Promise<unknown> =>
    kafka.admin.alterConfig({ broker: 1 }, { [`${key}.key`]: testRenewedNode.key, [`${key}.certificate.chain`]: cert });
  await expect(set(testNode)).rejects.toThrow('does not match the private key');
  await set(testRenewedNode);
  // AlterConfigs replaces all dynamic settings, which would pair the renewed certificate with the original key.
  const configs = [{ name: `${key}.certificate.chain`, value: testRenewedNode.cert }];
  const resources = [{ resourceType: 4, resourceName: '1', configs }];
  const { responses } = await kafka.cluster.request(routeTo.anyBroker, AlterConfigs, {
    resources,
    validateOnly: false,
  });
  expect(responses).toMatchObject([{ errorCode: ErrorCode.INVALID_CONFIG }]);
  const { serialNumber } = new X509Certificate(testRenewedNode.cert);
  await expect.poll(() => serialOf(cluster.bootstrap), { timeout: 60_000 }).toBe(serialNumber);
  expect(JSON.stringify(await kafka.admin.describeConfig({ broker: 1 }))).not.toContain('PRIVATE KEY');
});

/** Returns the serial number of the certificate that the server presents to a new connection. */
function serialOf(address: string): Promise<string | undefined> {
  const [host = '', port] = address.split(':');
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: Number(port), ca: [testCa] }, () => {
      resolve(socket.getPeerX509Certificate()?.serialNumber);
      socket.destroy();
    });
    socket.on('error', reject);
  });
}
