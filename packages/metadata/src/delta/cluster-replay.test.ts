import { expect, test } from 'vitest';
import type { BrokerRegistrationChangeRecord } from '../generated/records.ts';
import { fullRecords } from '../testing/sample-records.ts';
import { brokerOf, changedBroker } from './cluster-replay.ts';

const broker = brokerOf({ ...fullRecords.registerBroker, demotion: 1, inheritedEpoch: 5 });
const change = { type: 'brokerRegistrationChange', brokerId: broker.id, brokerEpoch: broker.epoch } as const;

test.each<Partial<BrokerRegistrationChangeRecord>>([
  { fenced: true },
  { inControlledShutdown: false },
  { logDirs: [] },
  { cordonedLogDirs: [] },
  { demotion: 2 },
])('the change %j keeps all other fields of a broker', (fields) => {
  expect(changedBroker(broker, { ...change, ...fields })).toEqual({ ...broker, inheritedEpoch: 5, ...fields });
});

test('a broker loses its inherited epoch when it is unfenced, and does not regain it when it is fenced', () => {
  const unfenced = changedBroker(broker, { ...change, fenced: false });
  expect(unfenced).toEqual({ ...broker, fenced: false, inheritedEpoch: undefined });
  expect(changedBroker(unfenced, { ...change, fenced: true })).toEqual({ ...unfenced, fenced: true });
});
