import { X509Certificate } from 'node:crypto';
import { MemoryDisk, testCa, testClient, testNode, testRenewedNode } from '@tidelog/base';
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

test('refresh reloads the certificates only if a file has changed', async () => {
  const { write, read } = await certificates();
  const before = read.inbound?.options();
  expect(await read.refresh()).toBe(false);
  expect(read.inbound?.options()).toBe(before);
  write('/tls/node.pem', testRenewedNode.key, testRenewedNode.cert, testCa);
  expect(await read.refresh()).toBe(true);
  expect(read.certificate?.serialNumber).toBe(new X509Certificate(testRenewedNode.cert).serialNumber);
  expect(read.inbound?.options().key).not.toBe(before?.key);
});

test('the private key can be in its own file, and is reloaded together with the certificate', async () => {
  const { write, texts, read } = await certificates();
  write('/tls/tls.crt', testRenewedNode.cert);
  write('/tls/tls.key', testNode.key);
  texts.set('ssl.keystore.location', '/tls/tls.crt').set('ssl.keystore.key.location', '/tls/tls.key');
  await expect(read.refresh()).rejects.toThrow('does not match the private key');
  write('/tls/tls.key', testRenewedNode.key);
  expect(await read.refresh()).toBe(true);
  expect(read.certificate?.serialNumber).toBe(new X509Certificate(testRenewedNode.cert).serialNumber);
});

test('refresh switches to a new key store location unless the file is missing', async () => {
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

test('refresh keeps the old certificate if the new one is invalid or has another subject', async () => {
  const { write, read } = await certificates();
  const before = read.inbound?.options();
  write('/tls/node.pem', testRenewedNode.key, testNode.cert);
  await expect(read.refresh()).rejects.toThrow('the first certificate does not match the private key');
  write('/tls/node.pem', testClient.key, testClient.cert);
  await expect(read.refresh()).rejects.toThrow('ssl.allow.dn.changes=true');
  expect(read.inbound?.options()).toBe(before);
});

test('the principal is derived from the certificate with the mapping rules of the listener', async () => {
  const certificate = new X509Certificate(testClient.cert);
  const { read } = await certificates();
  expect(read.inbound?.principalOf(certificate)).toBe(String.raw`User:CN=alice,OU=Billing,O=Acme\, Inc.,C=DE`);
  const rules = {
    'ssl.principal.mapping.rules': 'DEFAULT',
    'listener.name.ssl.ssl.principal.mapping.rules': 'RULE:^CN=(.*?),.*$/$1/U',
  };
  expect((await certificates(rules)).read.inbound?.principalOf(certificate)).toBe('User:ALICE');
});

test('a certificate without subject alternative names can be replaced by one that has them', async () => {
  const { texts, read } = await certificates({
    'ssl.allow.dn.changes': 'true',
    'ssl.keystore.key': testClient.key,
    'ssl.keystore.certificate.chain': testClient.cert,
  });
  expect(read.certificate?.subjectAltName).toBeUndefined();
  texts.delete('ssl.keystore.key');
  expect(await read.refresh()).toBe(true);
});

test('a slow refresh does not overwrite the certificate of a later refresh', async () => {
  const { write, texts, read } = await certificates();
  write('/tls/node.pem', testNode.key, testNode.cert, testCa);
  const older = read.refresh();
  texts.set('ssl.keystore.key', testRenewedNode.key);
  texts.set('ssl.keystore.certificate.chain', testRenewedNode.cert);
  await Promise.all([older, read.refresh()]);
  expect(read.certificate?.serialNumber).toBe(new X509Certificate(testRenewedNode.cert).serialNumber);
});

test('a dynamic ssl.client.auth without a truststore is rejected, and a stored one trusts no CA', async () => {
  const { texts, read } = await certificates({ 'ssl.truststore.location': '' });
  texts.set('listener.name.ssl.ssl.client.auth', 'required');
  await expect(read.check(texts)).rejects.toThrow('requires a truststore');
  await read.refresh();
  expect(read.inbound?.options()).toMatchObject({ rejectUnauthorized: true, ca: [] });
});
