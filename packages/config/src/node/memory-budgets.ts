/** Scales a node's buffer budgets to `memory.limit.bytes`. See "Memory" in docs/operate/deployment.md. */
import { intMax } from '../config-spec.ts';
import { configDefinitions } from '../config-tables.ts';
import type { Properties } from './properties.ts';

export const memoryLimitKey = 'memory.limit.bytes';

/** The memory for which the default budgets are sized. More memory is left to the heap and the page cache. */
const fullBudgetsBytes = 4 * 2 ** 30;
/** Smaller budgets would reject or stall ordinary traffic. */
const minScale = 1 / 8;

/** The memory per connection that the default of `max.connections` allows. */
const connectionBytes = 64 * 1024;
/** The same on a node with a key store. An idle TLS connection needs up to about half. */
const tlsConnectionBytes = 256 * 1024;

/** The budgets that have a configuration key. */
const budgetKeys = [
  'log.cleaner.dedupe.buffer.size',
  'http.max.unread.response.bytes',
  'prometheus.max.scrape.bytes',
  'queued.max.request.bytes',
  'remote.fetch.cache.bytes',
];

/** Returns the factor, from 1/8 to 1, that applies to each default budget. */
export function memoryScale(texts: Properties): number {
  const scale = Number(texts.get(memoryLimitKey)) / fullBudgetsBytes;
  return scale < 1 ? Math.max(minScale, scale) : 1;
}

/** Returns the number of connections that fit into the node's memory. */
function defaultMaxConnections(texts: Properties): number {
  const memoryBytes = Math.max(Number(texts.get(memoryLimitKey)), fullBudgetsBytes * minScale);
  const hasKeyStore = [...texts].some(([key, text]) => /ssl\.keystore\.(location|key)$/.test(key) && text !== '');
  const connections = Math.floor(memoryBytes / (hasKeyStore ? tlsConnectionBytes : connectionBytes));
  return connections < intMax ? connections : intMax;
}

/** Adds scaled values for the budget keys that are not set, so that DescribeConfigs reports the values in effect. */
export function withMemoryBudgets(texts: Properties): Properties {
  const scale = memoryScale(texts);
  const scaled = (key: string): string => `${Math.floor(Number(configDefinitions.broker.get(key)?.default) * scale)}`;
  const budgets = new Map(scale === 1 ? [] : budgetKeys.map((key) => [key, scaled(key)]));
  const connections = defaultMaxConnections(texts);
  if (connections < intMax) budgets.set('max.connections', `${connections}`);
  return new Map([...budgets, ...texts]);
}
