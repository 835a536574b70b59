import { X509Certificate } from 'node:crypto';
import { createNodeWorld, noMetrics, silentLogger, testNode, type Millis, type World } from '@tidelog/core';
import { expect, test } from 'vitest';
import { watchCertificates } from './certificate-watch.ts';
import { ListenerCertificates } from './listener-certificates.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const expiresAt = new X509Certificate(testNode.cert).validToDate.getTime();
const texts = new Map([
  ['ssl.keystore.type', 'PEM'],
  ['ssl.keystore.key', testNode.key],
  ['ssl.keystore.certificate.chain', testNode.cert],
]);

/**
 * Starts the watcher a year before the certificate expires. Returns a function that runs the next check at a given time
 * and returns the warnings that it logged.
 */
async function watched(): Promise<(wall: Millis) => Promise<string[]>> {
  let now = expiresAt - 365 * dayMs;
  let nextCheck = Promise.withResolvers<() => void>();
  const real = createNodeWorld();
  const world: World = {
    ...real,
    clock: { monotonic: () => 0, wall: () => now },
    timers: {
      endOfTurn: queueMicrotask,
      after: (_, check) => {
        nextCheck.resolve(check);
        return { cancel: () => undefined };
      },
    },
  };
  const options = { texts: () => texts, listenerName: 'SSL', isListening: true, disk: world.disk };
  const warnings: string[] = [];
  watchCertificates(new Map([['SSL', await ListenerCertificates.read(options)]]), {
    world,
    logger: { ...silentLogger, warn: (_, message) => warnings.push(message) },
    metrics: noMetrics,
  });
  return async (wall) => {
    const check = await nextCheck.promise;
    nextCheck = Promise.withResolvers();
    now = wall;
    check();
    await nextCheck.promise;
    return warnings.splice(0);
  };
}

test('the expiry warning starts when a certificate has less than 30 days left', async () => {
  const warningsAt = await watched();
  expect(await warningsAt(expiresAt - 30 * dayMs)).toEqual([]);
  expect(await warningsAt(expiresAt - 30 * dayMs + 1)).toEqual([
    'the certificate of listener SSL expires in 29 days. Replace the key store file; it is reloaded without a ' +
      'restart',
  ]);
});

test('the expiry warning is logged once a day', async () => {
  const warningsAt = await watched();
  const midnight = (Math.floor(expiresAt / dayMs) - 10) * dayMs;
  expect(await warningsAt(midnight)).toHaveLength(1);
  expect(await warningsAt(midnight + 23 * hourMs)).toHaveLength(0);
  expect(await warningsAt(midnight + 24 * hourMs)).toHaveLength(1);
});

test('the warning reports an expired certificate as expired', async () => {
  const warningsAt = await watched();
  expect(await warningsAt(expiresAt + 1)).toEqual([expect.stringContaining('has expired and clients will reject it')]);
});
