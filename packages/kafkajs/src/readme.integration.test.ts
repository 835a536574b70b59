import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createCluster } from '@tidelog/testing';
import { expect, test, vi } from 'vitest';
import { Kafka } from './index.ts';

const AsyncFunction = (async () => undefined).constructor as new (
  ...texts: string[]
) => (...values: unknown[]) => Promise<{ disconnect(): Promise<void> }[]>;

test("the README's quick start runs as printed", async () => {
  await using cluster = await createCluster();
  const readme = readFileSync(join(import.meta.dirname, '../README.md'), 'utf8');
  const [, printed = ''] = /^## Quick start$.*?^```js\n(.*?)^```/ms.exec(readme) ?? [];
  const code = printed.replace("import { Kafka } from 'kafkajs';", '').replace('localhost:9092', cluster.bootstrap);
  const log = vi.fn();
  const clients = await new AsyncFunction('Kafka', 'console', `${code} return [producer, consumer];`)(Kafka, { log });
  await expect.poll(() => log.mock.calls).toEqual([['pizza']]);
  for (const client of clients) await client.disconnect();
});
