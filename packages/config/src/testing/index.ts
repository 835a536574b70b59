/** Test helpers for other packages. */
import type { BrokerSettings } from '../config-tables.ts';
import { Settings } from '../settings.ts';

export type TestSettings = Partial<BrokerSettings>;

const required: TestSettings = {
  'node.id': 1,
  'process.roles': ['broker'],
  'controller.listener.names': ['CONTROLLER'],
};

/** Returns the default settings with the given static values, which are validated. State is unlimited by default. */
export function testSettings(values: TestSettings = {}, heapLimitBytes = Infinity): Settings {
  const entries = Object.entries({ ...required, ...values }).filter(([, value]) => value !== null);
  return new Settings(new Map(entries.map(([key, value]) => [key, String(value)])), heapLimitBytes);
}
