/** Detects a broker that is older than the client supports. Brokers report API versions, but not their release. */
import { Fetch, InitProducerId, Metadata, OffsetFetch, Produce, TxnOffsetCommit, type Api } from '@tidelog/protocol';

/** The first Apache Kafka release that has all the versions below. The READMEs of the clients state it. */
const oldestKafka = '2.5';

/** The lowest version of each API on which the client's guarantees depend. */
const requiredVersions: readonly (readonly [Api, number])[] = [
  [Produce, 7], // zstd (KIP-110)
  [Fetch, 10], // zstd, and leader epochs to detect log truncation (KIP-320)
  [Metadata, 7], // leader epochs
  [InitProducerId, 3], // a transactional producer recovers from an error without fencing its successor (KIP-360)
  [OffsetFetch, 7], // a consumer waits for pending transactional commits (KIP-447)
  [TxnOffsetCommit, 3], // the coordinator fences the commits of a former group member (KIP-447)
];

/**
 * Returns a warning if the broker is too old. `supported` has its versions by API key. An API that is missing entirely
 * does not count, because controllers and some Kafka-compatible services omit APIs. A request for it fails on its own.
 */
export function oldBrokerWarning(
  address: string,
  supported: ReadonlyMap<number, { readonly max: number }>,
): string | undefined {
  const outdated = requiredVersions.flatMap(([{ key, name }, required]) => {
    const max = supported.get(key)?.max;
    return max !== undefined && max < required ? [`${name} v${max} instead of v${required}`] : [];
  });
  if (outdated.length === 0) return undefined;
  return (
    `The broker at ${address} is older than Apache Kafka ${oldestKafka}, the oldest release that this client ` +
    `supports: it has ${outdated.join(', ')}. Requests may fail, and exactly-once processing is not guaranteed. ` +
    'Upgrade the broker'
  );
}
