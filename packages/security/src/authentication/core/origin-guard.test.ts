import { expect, test } from 'vitest';
import { checkOrigin, type RequestOrigin } from './origin-guard.ts';

function judged(request: Partial<RequestOrigin>, allowedHosts: readonly string[] = []): string {
  const whole = { host: 'localhost:8090', origin: undefined, site: undefined, ...request };
  return checkOrigin(whole, allowedHosts)?.title ?? 'allowed';
}

test.each(['localhost:8090', '127.0.0.1:8090', '[::1]:8090', 'localhost', '10.0.0.7:8090', '192.168.10.20'])(
  'requests for the host %s are allowed',
  (host) => {
    expect(judged({ host })).toBe('allowed');
    expect(judged({ host, origin: `http://${host}`, site: 'same-origin' })).toBe('allowed');
  },
);

test('requests for other host names are rejected, which prevents DNS rebinding', () => {
  expect(judged({ host: 'evil.example:8090' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: '127.0.0.1.evil.example' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: 'evil.127.0.0.1' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: undefined })).toBe('UNKNOWN_HOST');
});

test('requests from another site or port are rejected', () => {
  expect(judged({ origin: 'http://evil.example' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'null' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'http://localhost:3000' })).toBe('OTHER_ORIGIN');
  expect(judged({ site: 'same-site' })).toBe('OTHER_ORIGIN');
  expect(judged({ site: 'cross-site' })).toBe('OTHER_ORIGIN');
});

test('a listed host name is allowed on any port and in any case', () => {
  expect(judged({ host: 'Kafka.example:443' }, ['kafka.Example'])).toBe('allowed');
  expect(judged({ host: 'kafka.example' }, ['kafka.example:8090'])).toBe('allowed');
  expect(judged({ host: 'kafka.example.evil.example' }, ['kafka.example'])).toBe('UNKNOWN_HOST');
  expect(judged({ host: undefined }, [''])).toBe('UNKNOWN_HOST');
  expect(judged({ host: 'any.example' }, ['*'])).toBe('allowed');
});

test.each(['kafka.example', '127.0.0.1:8090'])(
  'behind a proxy that sends the host %s, only the own page is allowed',
  (host) => {
    const from = (origin: string, site?: string): string => judged({ host, origin, site }, ['kafka.example']);
    expect(from('https://kafka.example:8443', 'same-origin')).toBe('allowed');
    expect(from('https://kafka.example:3000', 'same-site')).toBe('OTHER_ORIGIN');
    expect(from('https://kafka.example:3000')).toBe('OTHER_ORIGIN');
    expect(from('https://rebound.example:8443', 'same-origin')).toBe('OTHER_ORIGIN');
  },
);
