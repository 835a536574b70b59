import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { expect, test } from 'vitest';
import { createCertificateAuthority, issueCertificate } from './certificate-authority.ts';

const subject = { organization: 'test', days: 1 };
const authorities = await Promise.all([1, 2].map(() => createCertificateAuthority({ ...subject, commonName: 'CA' })));

test.for(authorities)('a truststore with two CAs of the same name trusts CA %#', async (authority) => {
  const host = '127.0.0.1';
  const identity = await issueCertificate(authority, { ...subject, commonName: 'node', hosts: [host] });
  await using server = createServer(identity, (socket) => socket.end()).listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect({ host, port, ca: authorities.map(({ cert }) => cert) }).resume();
  await once(socket, 'secureConnect');
  expect(socket.authorized).toBe(true);
});
