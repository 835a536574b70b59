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

/** Begins to watch a year ahead. What comes back lets the next look be at a time, and gives its warnings. */
async function watched(): Promise<(wall: Millis) => Promise<string[]>> {
  let now = expiresAt - 365 * dayMs;
  let nextLook = Promise.withResolvers<() => void>();
  const real = createNodeWorld();
  const world: World = {
    ...real,
    clock: { monotonic: () => 0, wall: () => now },
    timers: {
      endOfTurn: queueMicrotask,
      after: (_, look) => {
        nextLook.resolve(look);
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
    const look = await nextLook.promise;
    nextLook = Promise.withResolvers();
    now = wall;
    look();
    await nextLook.promise;
    return warnings.splice(0);
  };
}

test('a certificate is warned of when it has less than 30 days left, and not before', async () => {
  const warningsAt = await watched();
  expect(await warningsAt(expiresAt - 30 * dayMs)).toEqual([]);
  expect(await warningsAt(expiresAt - 30 * dayMs + 1)).toEqual([
    'the certificate of SSL expires in 29 days: replace its file, which is read while running',
  ]);
});

test('the warning comes once a day', async () => {
  const warningsAt = await watched();
  const midnight = (Math.floor(expiresAt / dayMs) - 10) * dayMs;
  expect(await warningsAt(midnight)).toHaveLength(1);
  expect(await warningsAt(midnight + 23 * hourMs)).toHaveLength(0);
  expect(await warningsAt(midnight + 24 * hourMs)).toHaveLength(1);
});

test('of a certificate that has expired the warning says so', async () => {
  const warningsAt = await watched();
  expect(await warningsAt(expiresAt + 1)).toEqual([expect.stringContaining('has expired, and clients reject it')]);
});
