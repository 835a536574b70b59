import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chunks, createNodeWorld, silentLogger } from '@tidelog/base';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { readBackup } from '../backup/stored-backup.ts';
import { checkBucket, openBucket, type BucketSettings } from './open-bucket.ts';

const world = createNodeWorld();
/** On a busy machine, the timeout of the startup check could otherwise end it before the responses arrive. */
const withoutTimeout = { timers: { ...world.timers, after: () => ({ cancel: () => undefined }) } };
const crcHeader = 'x-amz-checksum-crc32c';

beforeEach(() => void vi.stubEnv('AWS_ACCESS_KEY_ID', 'key').stubEnv('AWS_SECRET_ACCESS_KEY', 'secret'));
afterEach(() => void vi.unstubAllEnvs());

/** Opens a bucket at a scripted endpoint, for responses that an emulator does not give. */
async function openScripted(
  respond: (request: IncomingMessage, response: ServerResponse) => void,
  { host = '127.0.0.1', ...settings }: Partial<BucketSettings> & { host?: string } = {},
) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    requests.push(request);
    request.resume().on('end', () => respond(request, response));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://${host}:${(server.address() as AddressInfo).port}`;
  const bucket = await openBucket(world, { url: 's3://backups/prod//eu/', endpoint, region: 'eu-west-1', ...settings });
  onTestFinished(() => {
    bucket.close();
    server.close();
  });
  return { bucket, requests };
}

function fail(response: ServerResponse, status: number, code: string): void {
  response.writeHead(status).end(`<Error><Code>${code}</Code><Message>Rejected.</Message></Error>`);
}

test.each([
  [403, 'SignatureDoesNotMatch', 'Check the AWS credentials'],
  [404, 'NoSuchBucket', 'Create the bucket'],
  [301, 'PermanentRedirect', 'remote.storage.region'],
])('the startup check fails with advice on HTTP %i %s', async (status, code, advice) => {
  const { bucket } = await openScripted((_, response) => fail(response, status, code));
  await expect(checkBucket(bucket, withoutTimeout, silentLogger)).rejects.toThrow(new RegExp(`${code}.*${advice}`));
});

test.each([
  ['throttles requests', (response: ServerResponse) => fail(response, 503, 'SlowDown')],
  ['resets the connection', (response: ServerResponse) => void response.destroy()],
])('the startup check only warns if the store %s', async (_, respond) => {
  const { bucket, requests } = await openScripted((__, response) => respond(response));
  const warn = vi.fn();
  await checkBucket(bucket, withoutTimeout, { ...silentLogger, warn });
  expect([warn.mock.calls.length, requests.length, bucket.failure?.kind]).toEqual([1, 5, 'unavailable']);
});

test('a download that is cut short fails instead of returning part of the object', async () => {
  const { bucket, requests } = await openScripted((_, response) => {
    response.writeHead(200, { 'content-length': 10 }).write('01234', () => response.destroy());
  });
  await expect(bucket.get('key')).rejects.toMatchObject({ kind: 'unavailable' });
  expect(requests[0]?.url).toMatch(/^\/backups\/prod\/eu\/key\b/);
});

test.each([
  ['a web page', { 'content-type': 'text/html; charset=utf-8' }, '<html>Request Rejected</html>'],
  ['a page from a CDN', { 'content-type': 'text/html', 'x-amz-cf-id': '1', etag: '"1"' }, '<html>Maintenance</html>'],
  ['JSON', { 'content-type': 'application/json' }, '{"blocked":true}'],
])("a proxy's HTTP 200 with %s does not count as a response of the store", async (_, headers, body) => {
  const { bucket } = await openScripted((__, response) => response.writeHead(200, headers).end(body));
  const calls = [bucket.put('key', Chunks.of(Buffer.from('1'))), bucket.get('key'), bucket.list('')];
  const failure = { reason: { kind: 'unavailable', detail: expect.stringContaining('not an S3 response') } };
  expect(await Promise.allSettled(calls)).toMatchObject([failure, failure, failure]);
});

test('an empty HTTP 200 is no listing, upload or download of a store that returns ETags', async () => {
  const { bucket } = await openScripted(({ url = '' }, response) => {
    response.writeHead(200, url.includes('/stored') ? { etag: '"1"' } : {}).end();
  });
  const put = (key: string) => bucket.put(key, Chunks.of(Buffer.from('1')));
  await put('stored');
  await bucket.get('stored');
  const failure = { reason: { kind: 'unavailable' } };
  const calls = [put('dropped'), bucket.get('blocked'), bucket.list('')];
  expect(await Promise.allSettled(calls)).toMatchObject([failure, failure, failure]);
});

test('a store that labels every response as HTML works', async () => {
  const { bucket } = await openScripted(({ method, url = '' }, response) => {
    const content = url.includes('list-type') ? '<ListBucketResult></ListBucketResult>' : 'content';
    response.writeHead(200, { 'content-type': 'text/html' }).end(method === 'GET' ? content : '');
  });
  await bucket.put('key', Chunks.of(Buffer.from('content')));
  await bucket.delete('key');
  expect([String(await bucket.get('key')), (await bucket.list('')).objects]).toEqual(['content', []]);
});

test('a listing that cannot be continued and a download that ignores its range fail', async () => {
  const { bucket } = await openScripted((_, response) => {
    response.end('<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>');
  });
  const calls = [bucket.list(''), bucket.get('key', { range: { position: 2, length: 3 } })];
  expect(await Promise.allSettled(calls)).toMatchObject([
    { reason: { kind: 'unavailable', detail: expect.stringContaining('ListObjectsV2') } },
    { reason: { kind: 'unavailable', detail: expect.stringContaining('Range') } },
  ]);
});

test('the listing of a store that ignores the key order is completed and sorted', async () => {
  const { bucket } = await openScripted(({ url = '' }, response) => {
    const isFirst = !url.includes('continuation-token');
    const objects = (isFirst ? ['b', 'd'] : ['c', 'a']).map((key) => `<Contents><Key>prod/eu/${key}</Key></Contents>`);
    const rest = `<IsTruncated>${isFirst}</IsTruncated><NextContinuationToken>next</NextContinuationToken>`;
    response.end(`<ListBucketResult>${objects.join('')}${rest}</ListBucketResult>`);
  });
  const { objects, hasMore } = await bucket.list('', { after: 'a' });
  expect([objects.map(({ key }) => key), hasMore]).toEqual([['b', 'c', 'd'], false]);
});

test("a prefix that has only a web console's folder has no backup", async () => {
  const { bucket } = await openScripted(({ url = '' }, response) => {
    const isWholePrefix = new URL(url, 'http://store').searchParams.get('prefix') === 'prod/eu/';
    const objects = isWholePrefix ? '<Contents><Key>prod/eu/</Key></Contents>' : '';
    response.end(`<ListBucketResult>${objects}<IsTruncated>false</IsTruncated></ListBucketResult>`);
  });
  expect(await readBackup(bucket)).toBeUndefined();
});

test('the request after an empty page has only the continuation token, as S3Proxy requires', async () => {
  const { bucket } = await openScripted(({ url = '' }, response) => {
    const isFirst = !url.includes('continuation-token');
    if (!isFirst && url.includes('start-after')) return fail(response, 400, 'InvalidArgument');
    const objects = isFirst ? '' : '<Contents><Key>prod/eu/b</Key></Contents>';
    const rest = `<IsTruncated>${isFirst}</IsTruncated><NextContinuationToken>next</NextContinuationToken>`;
    response.end(`<ListBucketResult>${objects}${rest}</ListBucketResult>`);
  });
  expect((await bucket.list('', { after: 'a' })).objects).toEqual([{ key: 'b', size: 0 }]);
});

test.each([
  ['confirms', ['crc md5', 'crc']],
  ['ignores', ['crc md5', 'md5']],
  ['rejects', ['crc md5', 'md5', 'md5']],
])('if the store %s CRC-32C, uploads carry the checksums %j', async (behavior, expected) => {
  const { bucket, requests } = await openScripted(({ headers }, response) => {
    const crc = headers[crcHeader];
    if (crc !== undefined && behavior === 'rejects') return fail(response, 501, 'NotImplemented');
    response.writeHead(200, behavior === 'confirms' ? { [crcHeader]: crc } : {}).end();
  });
  for (const key of ['a', 'b']) await bucket.put(key, Chunks.of(Buffer.from('123456789')));
  const sent = requests.map(({ headers }) =>
    [headers[crcHeader] === '4waSgw==' && 'crc', headers['content-md5'] === 'JfnnlDI7RTiF9RgfG2JNCw==' && 'md5']
      .filter(Boolean)
      .join(' '),
  );
  expect(sent).toEqual(expected);
});

test('a call succeeds after the keys in the credentials file were rotated', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-credentials-'));
  const path = join(directory.path, 'credentials');
  vi.stubEnv('AWS_ACCESS_KEY_ID', undefined).stubEnv('AWS_SHARED_CREDENTIALS_FILE', path);
  let validKey = '';
  const issue = (key: string): void => {
    validKey = key;
    writeFileSync(path, `[default]\naws_access_key_id=${key}\naws_secret_access_key=secret\n`);
  };
  issue('first');
  const { bucket } = await openScripted(({ headers }, response) => {
    if (headers.authorization?.includes(`=${validKey}/`) === true) response.end(validKey);
    else fail(response, 400, 'ExpiredToken');
  });
  expect(String(await bucket.get('key'))).toBe('first');
  issue('second');
  expect(String(await bucket.get('key'))).toBe('second');
});

test('uploads request the configured server-side encryption', async () => {
  const settings = { encryption: 'aws:kms', kmsKeyId: 'alias/backup' } as const;
  const { bucket, requests } = await openScripted((_, response) => response.end(), settings);
  await bucket.put('key', Chunks.of(Buffer.from('content')));
  expect(requests[0]?.headers).toMatchObject({
    'x-amz-server-side-encryption': 'aws:kms',
    'x-amz-server-side-encryption-aws-kms-key-id': 'alias/backup',
  });
  await expect(openBucket(world, { url: 's3://backups', kmsKeyId: 'alias/backup' })).rejects.toThrow(
    'expected aws:kms',
  );
});

test.each([
  ['auto', /^store\.test:\d+\/backups\/prod\/eu\/key/],
  ['virtual', /^backups\.store\.test:\d+\/prod\/eu\/key/],
] as const)(
  'the addressing style %s determines where a request names the bucket',
  async (addressingStyle, expected) => {
    const { lookup } = dns;
    using _lookup = vi.spyOn(dns, 'lookup').mockImplementation((_, ...rest) => lookup('127.0.0.1', ...rest));
    const settings = { host: 'store.test', addressingStyle };
    const { bucket } = await openScripted(
      ({ headers, url }, response) => response.end(`${headers.host}${url}`),
      settings,
    );
    expect(String(await bucket.get('key'))).toMatch(expected);
  },
);

test('the error for an archived object names the lifecycle rule instead of the credentials', async () => {
  const { bucket } = await openScripted((_, response) => fail(response, 403, 'InvalidObjectState'));
  await expect(bucket.get('key')).rejects.toThrow('remove the lifecycle rule');
});
