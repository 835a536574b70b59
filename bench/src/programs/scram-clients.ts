/**
 * Child process that opens connections at a fixed rate and authenticates each with SCRAM. The key is derived only once,
 * so that the server's cost dominates. Receives an `AuthenticationJob` and returns the success and failure counts.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createNodeWorld, silentLogger } from '@tidelog/core';
import { Connection } from '@tidelog/net';
import { ApiVersions } from '@tidelog/protocol';
import { scramClient } from '@tidelog/security/sasl';

export interface AuthenticationJob {
  readonly port: number;
  readonly username: string;
  readonly password: string;
  readonly perSecond: number;
  readonly seconds: number;
}

export interface AuthenticationResult {
  readonly count: number;
  readonly failed: number;
}

const world = createNodeWorld();
const tickMs = 10;
/**
 * Stay below the broker's limit of 1,000 unauthenticated connections per address. Above that limit, the broker closes
 * the oldest connections.
 */
const maxInFlight = 500;

process.on('message', (job: AuthenticationJob) => void run(job).then((result) => process.send?.(result)));

async function run({ port, username, password, perSecond, seconds }: AuthenticationJob): Promise<AuthenticationResult> {
  const sasl = scramClient('SCRAM-SHA-256', { username, password }, world.random);
  let count = 0;
  let failed = 0;
  const authenticate = async (): Promise<void> => {
    const to = { world, logger: silentLogger, host: '127.0.0.1', port, clientId: 'scram', security: { sasl } };
    const connection = new Connection(to);
    try {
      await connection.send(ApiVersions, { clientSoftwareName: 'bench', clientSoftwareVersion: '1' });
      count++;
    } catch {
      failed++;
    } finally {
      connection.close();
    }
  };
  await authenticate();
  const inFlight = new Set<Promise<void>>();
  const startedAt = performance.now();
  let begun = 0;
  for (let now = startedAt; now < startedAt + seconds * 1000; now = performance.now()) {
    const due = Math.floor(((now - startedAt) / 1000) * perSecond);
    for (; begun < due && inFlight.size < maxInFlight; begun++) {
      const one = authenticate().finally(() => inFlight.delete(one));
      inFlight.add(one);
    }
    await sleep(tickMs);
  }
  await Promise.all(inFlight);
  return { count, failed };
}
