import { X509Certificate } from 'node:crypto';
import { MemoryDisk, testCa, testClient, testNode, testRenewedNode } from '@tidelog/core';
import { expect, test } from 'vitest';
import { ListenerCertificates } from './listener-certificates.ts';

async function certificates(settings: Readonly<Record<string, string>> = {}) {
  const disk = new MemoryDisk();
  const write = (path: string, ...texts: string[]): void => {
    disk.replaceFile(path, Buffer.from(texts.join('')));
  };
  disk.makeDirectory('/tls');
  write('/tls/node.pem', testNode.key, testNode.cert);
  write('/tls/authority.pem', testCa);
  const texts = new Map(
    Object.entries({
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': '/tls/node.pem',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': '/tls/authority.pem',
      ...settings,
    }),
  );
  return {
    write,
    texts,
    read: await ListenerCertificates.read({ texts: () => texts, listenerName: 'SSL', isListening: true, disk }),
  };
}

test('a file that was replaced is read again, and nothing else is', async () => {
  const { write, read } = await certificates();
  const before = read.inbound?.options();
  expect(await read.refresh()).toBe(false);
  expect(read.inbound?.options()).toBe(before);
  write('/tls/node.pem', testRenewedNode.key, testRenewedNode.cert, testCa);
  expect(await read.refresh()).toBe(true);
  expect(read.certificate?.serialNumber).toBe(new X509Certificate(testRenewedNode.cert).serialNumber);
  expect(read.inbound?.options().key).not.toBe(before?.key);
});

test('another file that is set for the listener counts at once, one that is missing does not', async () => {
  const { write, texts, read } = await certificates();
  write('/tls/renewed.pem', testRenewedNode.key, testRenewedNode.cert, testCa);
  texts.set('listener.name.ssl.ssl.keystore.location', '/tls/renewed.pem');
  expect(await read.refresh()).toBe(true);
  const { serialNumber } = new X509Certificate(testRenewedNode.cert);
  expect(read.certificate?.serialNumber).toBe(serialNumber);
  texts.set('listener.name.ssl.ssl.keystore.location', '/tls/missing.pem');
  await expect(read.refresh()).rejects.toThrow('listener.name.ssl.ssl.keystore.location');
  expect(read.certificate?.serialNumber).toBe(serialNumber);
});

test('a replacement that cannot be used, or is for another node, changes nothing', async () => {
  const { write, read } = await certificates();
  const before = read.inbound?.options();
  write('/tls/node.pem', testRenewedNode.key, testNode.cert);
  await expect(read.refresh()).rejects.toThrow('the first certificate does not belong to the private key');
  write('/tls/node.pem', testClient.key, testClient.cert);
  await expect(read.refresh()).rejects.toThrow('ssl.allow.dn.changes=true');
  expect(read.inbound?.options()).toBe(before);
});

test('a user is called as the certificate says, by the rules of the listener', async () => {
  const certificate = new X509Certificate(testClient.cert);
  const { read } = await certificates();
  expect(read.inbound?.principalOf(certificate)).toBe(String.raw`User:CN=alice,OU=Billing,O=Acme\, Inc.,C=DE`);
  const rules = {
    'ssl.principal.mapping.rules': 'DEFAULT',
    'listener.name.ssl.ssl.principal.mapping.rules': 'RULE:^CN=(.*?),.*$/$1/U',
  };
  expect((await certificates(rules)).read.inbound?.principalOf(certificate)).toBe('User:ALICE');
});

test('a certificate without alternative names may be followed by one that has some', async () => {
  const { texts, read } = await certificates({
    'ssl.allow.dn.changes': 'true',
    'ssl.keystore.key': testClient.key,
    'ssl.keystore.certificate.chain': testClient.cert,
  });
  expect(read.certificate?.subjectAltName).toBeUndefined();
  texts.delete('ssl.keystore.key');
  expect(await read.refresh()).toBe(true);
});

test('a certificate that takes longer to read does not replace the one that was set after it', async () => {
  const { write, texts, read } = await certificates();
  write('/tls/node.pem', testNode.key, testNode.cert, testCa);
  const older = read.refresh();
  texts.set('ssl.keystore.key', testRenewedNode.key);
  texts.set('ssl.keystore.certificate.chain', testRenewedNode.cert);
  await Promise.all([older, read.refresh()]);
  expect(read.certificate?.serialNumber).toBe(new X509Certificate(testRenewedNode.cert).serialNumber);
});
