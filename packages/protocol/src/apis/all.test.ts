import { expect, test } from 'vitest';
import { ApiVersions, InitProducerId, Produce, SaslHandshake } from '../index.ts';
import { apiByKey, apis } from './all.ts';
import { unsupportedApis } from './unsupported-apis.ts';

test('API keys 0 to 94 are declared or listed as unsupported, except the four removed with ZooKeeper', () => {
  const keys = Array.from({ length: 95 }, (_, key) => key).filter((key) => key < 4 || key > 7);
  expect(apis.map(({ key }) => key)).toEqual(keys.filter((key) => !unsupportedApis.has(key)));
  expect(apiByKey(0)).toBe(Produce);
  expect([4, 7, 95, -1, 1.5].map(apiByKey)).toEqual([undefined, undefined, undefined, undefined, undefined]);
});

test("Tidelog's own APIs are found by key", () => {
  expect([1000, 1001].map((key) => apiByKey(key)?.name)).toEqual(['AlterLogPointers', 'DescribeNode']);
});

test('headers are flexible when the body is, except for the ApiVersions response header', () => {
  expect([8, 9].map((version) => Produce.requestHeaderVersion(version))).toEqual([1, 2]);
  expect([8, 9].map((version) => Produce.responseHeaderVersion(version))).toEqual([0, 1]);
  expect([2, 3].map((version) => ApiVersions.requestHeaderVersion(version))).toEqual([1, 2]);
  expect([2, 3, 4].map((version) => ApiVersions.responseHeaderVersion(version))).toEqual([0, 0, 0]);
  expect(SaslHandshake.requestHeaderVersion(1)).toBe(1);
});

test('the latest version is stable for every API except InitProducerId', () => {
  const unstable = apis.filter(({ latestStable, versions }) => latestStable !== versions.max);
  expect(unstable).toEqual([InitProducerId]);
  expect(InitProducerId.latestStable).toBe(5);
});
