/** A company's HTTP proxy, as the only way to a service that has a certificate from a private CA. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { testCa, testNode } from '@tidelog/base';
import { tidelogCheckout, type Runtime } from '@tidelog/harness';
import { onTestFinished } from 'vitest';
import { codeBlocks, replacePlaceholders } from '../support/documented-commands.ts';
import type { Operator } from '../support/operator.ts';

/** No process listens at this address. */
export const proxiedUrl = 'https://localhost:4';

/** Serves a local HTTP port at `proxiedUrl` until the test ends. Returns the guide's variables for `env`. */
export async function openEgressProxy(operator: Operator, port: number): Promise<string[]> {
  const proxy = createServer().listen(0, '127.0.0.1');
  proxy.on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    const secured = new TLSSocket(socket, { isServer: true, ...testNode });
    pipeline(secured, connect(port, '127.0.0.1'), secured, () => socket.destroy());
  });
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');
  writeFileSync(operator.path('ca.pem'), testCa);
  const variables = replacePlaceholders(codeBlocks('docs/operate/deployment.md', 'Outgoing HTTPS', 'properties')[0], {
    'proxy.example.com:3128': `127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    '/etc/tidelog': operator.directory,
  });
  // The machine's own variables in lowercase would take precedence.
  return ['-uhttps_proxy', '-uno_proxy', ...variables.trim().split('\n')];
}

/** Runs nodes through `env` with these arguments. */
export function withEnvironment(variables: readonly string[]): Runtime {
  const runtime = tidelogCheckout();
  return { ...runtime, server: ['env', ...variables, ...runtime.server] };
}
