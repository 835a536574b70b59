import { X509Certificate } from 'node:crypto';
import { createNodeWorld, noMetrics, silentLogger, testNode, type Millis, type World } from '@tidelog/base';
import { expect, test } from 'vitest';
import { createCertificateAuthority, issueCertificate, type Identity } from './certificate-authority.ts';
import { expiringCertificates, watchCertificates } from './certificate-watch.ts';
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
    expect.stringMatching(/^the certificate ".*CN=.+" of listener SSL expires at 2126-.* without a restart$/),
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

/** The certificates are backdated by one day. */
const valid = (commonName: string, days: number) => ({ commonName, organization: 'x', days });
const authority = await createCertificateAuthority(valid('ca', 199));

async function listenerOf({ key, cert }: Identity) {
  const stores = new Map(texts)
    .set('ssl.keystore.key', key)
    .set('ssl.keystore.certificate.chain', cert)
    .set('ssl.truststore.type', 'PEM')
    .set('ssl.truststore.certificates', authority.cert);
  const { disk } = createNodeWorld();
  const listener = await ListenerCertificates.read({
    texts: () => stores,
    listenerName: 'SSL',
    isListening: true,
    disk,
  });
  const expiringAfter = (days: number): string[] =>
    expiringCertificates(new Map([['SSL', listener]]), Date.now() + days * dayMs).map(({ subject }) => subject);
  return { listener, expiringAfter, stores };
}

test('each certificate of the chain is reported by name, with a notice that suits its lifetime', async () => {
  const { expiringAfter } = await listenerOf(await issueCertificate(authority, valid('node', 3)));
  const node = 'O=x,CN=node';
  const ca = 'O=x,CN=ca';
  expect([1.9, 2.1, 168, 170].map(expiringAfter)).toEqual([[], [node], [node], [node, ca]]);
});

test('another trusted CA is reported only if a client depends on it', async () => {
  const { listener, expiringAfter } = await listenerOf(testNode);
  expect(expiringAfter(170)).toEqual([]);
  listener.inbound?.principalOf(new X509Certificate((await issueCertificate(authority, valid('app', 365))).cert));
  expect(expiringAfter(170)).toEqual(['O=x,CN=ca']);
});

test("the root of a client's chain is reported across reloads, until it leaves the trust store", async () => {
  const { listener, expiringAfter, stores } = await listenerOf(testNode);
  const value = new X509Certificate((await issueCertificate(authority, valid('intermediate', 365))).cert);
  listener.inbound?.principalOf(
    Object.defineProperty(new X509Certificate(testNode.cert), 'issuerCertificate', { value }),
  );
  stores.set('ssl.keystore.certificate.chain', testNode.cert + testNode.cert);
  expect([await listener.refresh(), expiringAfter(170)]).toEqual([true, ['O=x,CN=ca']]);
  stores.set('ssl.truststore.certificates', testNode.cert);
  expect([await listener.refresh(), expiringAfter(170)]).toEqual([true, []]);
});
