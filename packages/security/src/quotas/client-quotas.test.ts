import { noMetrics, type MetricOptions, type Metrics, type Millis, type Reading } from '@tidelog/base';
import { emptyMetadataImage, MetadataDelta, type MetadataImage, type QuotaEntity } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { ClientQuotas } from './client-quotas.ts';

class QuotaFixture {
  now: Millis = 1000;
  readonly quotas: ClientQuotas;
  readonly #gauges = new Map<string, () => Reading>();
  #image: MetadataImage = emptyMetadataImage;

  constructor() {
    const metrics: Metrics = {
      ...noMetrics,
      gaugeOf: ({ name }: MetricOptions, read) => void this.#gauges.set(name, read),
    };
    const clock = { monotonic: () => this.now, wall: () => 0 };
    const windows = { windows: 11, windowMs: 1000 };
    this.quotas = new ClientQuotas({ clock, metrics, windows, controllerWindows: windows });
  }

  /** Sets a quota, as in `set('user=alice,client-id=*', 'producer_byte_rate', 100)`. Omit the value to remove it. */
  set(entity: string, key: string, value?: number): void {
    const parts = entity.split(',').map((part): QuotaEntity => {
      const [entityType = '', name = ''] = part.split('=');
      return { entityType, entityName: name === '*' ? null : name };
    });
    const delta = new MetadataDelta(this.#image);
    delta.replay({ type: 'clientQuota', entity: parts, key, value: value ?? 0, remove: value === undefined });
    this.#image = delta.apply({ offset: 0, epoch: 0 });
    this.quotas.onMetadata(this.#image, delta);
  }

  gauge(name: string): Reading {
    const reading = this.#gauges.get(`kafka_server_quota_${name}`)?.() ?? [];
    return typeof reading === 'number' ? reading : Array.from(reading);
  }
}

const alice = { principal: 'User:alice', clientId: 'app' };

test('a client that exceeds its quota is throttled, and other clients are not', () => {
  const fixture = new QuotaFixture();
  const { quotas } = fixture;
  expect(quotas.charge('producer_byte_rate', alice, 1e9)).toBe(0);
  fixture.set('user=alice', 'producer_byte_rate', 1000);
  expect(quotas.charge('producer_byte_rate', alice, 250)).toBe(250);
  expect(quotas.charge('producer_byte_rate', { ...alice, clientId: 'other' }, 500)).toBe(750);
  expect(quotas.charge('consumer_byte_rate', alice, 1e9)).toBe(0);
  expect(quotas.charge('producer_byte_rate', { principal: 'User:bob', clientId: 'app' }, 1e9)).toBe(0);
  fixture.now += 750;
  expect(quotas.throttleMs('producer_byte_rate', alice)).toBe(0);
  quotas.charge('producer_byte_rate', alice, 1e9);
  fixture.set('user=alice', 'producer_byte_rate', 2000);
  expect(quotas.throttleMs('producer_byte_rate', alice)).toBe(0);
  fixture.set('user=alice', 'producer_byte_rate');
  expect(quotas.isSet('producer_byte_rate')).toBe(false);
});

test('request_percentage throttles by request time, for at most one quota window', () => {
  const fixture = new QuotaFixture();
  fixture.set('client-id=*', 'request_percentage', 10);
  expect(fixture.quotas.hasRequestQuota).toBe(true);
  expect(fixture.quotas.recordRequestTime(alice, 1100)).toBe(0);
  expect(fixture.quotas.recordRequestTime(alice, 20)).toBe(200);
  expect(fixture.quotas.recordRequestTime(alice, 5000)).toBe(1000);
});

test('the connection rate quota applies per IP address, in any IPv6 spelling', () => {
  const fixture = new QuotaFixture();
  const waitMs = (address: string): Millis => fixture.quotas.recordConnection(address, 3000);
  expect(waitMs('::1')).toBe(0);
  fixture.set('ip=0:0:0:0:0:0:0:1', 'connection_creation_rate', 1);
  expect(waitMs('::1')).toBe(0);
  expect(waitMs('::1')).toBe(1000);
  expect(waitMs('10.0.0.1')).toBe(0);
  expect([2000, 3000, 4000].map(() => waitMs('::1'))).toEqual([2000, 3000, 4000]);
  // These delays exceed the maximum, so the connections are rejected and not charged to the quota.
  expect([waitMs('::1'), waitMs('::1')]).toEqual([4000, 4000]);
});

test('metrics report the byte rate and throttle time of clients that have a quota', () => {
  const fixture = new QuotaFixture();
  fixture.set('user=*', 'consumer_byte_rate', 100);
  fixture.quotas.charge('consumer_byte_rate', alice, 20);
  fixture.quotas.charge('consumer_byte_rate', alice, 130);
  fixture.quotas.recordExemptTime(20);
  const labels = { resource: 'Fetch', user: 'alice', clientId: '' };
  expect(fixture.gauge('byte_rate')).toEqual([[labels, 150]]);
  expect(fixture.gauge('throttle_time')).toEqual([[labels, (200 + 1500) / 2]]);
  expect(fixture.gauge('exempt_request_time')).toBe(2);
  fixture.now += 20_000;
  expect(fixture.gauge('byte_rate')).toEqual([]);
});

test('memory stays bounded when a client uses a new client ID for every request', () => {
  const fixture = new QuotaFixture();
  fixture.set('client-id=*', 'producer_byte_rate', 100);
  for (let n = 0; n < 10_001; n++) {
    fixture.quotas.charge('producer_byte_rate', { ...alice, clientId: `${n}${'x'.repeat(500)}` }, 100);
  }
  const throttleMs = (n: number): Millis =>
    fixture.quotas.throttleMs('producer_byte_rate', { ...alice, clientId: `${n}${'x'.repeat(200)}` });
  expect([throttleMs(0), throttleMs(10_000)]).toEqual([0, 1000]);
  const shown = fixture.gauge('byte_rate') as [Record<string, string>, number][];
  expect(shown.length).toBe(1000);
  expect(shown.at(-1)?.[0]['clientId']?.length).toBe(200);
});
