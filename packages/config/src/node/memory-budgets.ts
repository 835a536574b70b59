/** Scales a node's buffer budgets to `memory.limit.bytes`. See "Memory" in docs/deployment.md. */
import { configDefinitions } from '../config-tables.ts';
import type { Properties } from './properties.ts';

export const memoryLimitKey = 'memory.limit.bytes';

/** The memory for which the default budgets are sized. More memory is left to the heap and the page cache. */
const fullBudgetsBytes = 4 * 2 ** 30;
/** Smaller budgets would reject or stall ordinary traffic. */
const minScale = 1 / 8;

/** The budgets that have a configuration key. */
const budgetKeys = [
  'log.cleaner.dedupe.buffer.size',
  'http.max.unread.response.bytes',
  'prometheus.max.scrape.bytes',
  'remote.fetch.cache.bytes',
];

/** Returns the factor, from 1/8 to 1, that applies to each default budget. */
export function memoryScale(texts: Properties): number {
  const scale = Number(texts.get(memoryLimitKey)) / fullBudgetsBytes;
  return scale < 1 ? Math.max(minScale, scale) : 1;
}

/** Adds scaled values for the budget keys that are not set, so that DescribeConfigs reports the values in effect. */
export function withMemoryBudgets(texts: Properties): Properties {
  const scale = memoryScale(texts);
  if (scale === 1) return texts;
  const scaled = (key: string): string => `${Math.floor(Number(configDefinitions.broker.get(key)?.default) * scale)}`;
  return new Map([...budgetKeys.map((key) => [key, scaled(key)] as const), ...texts]);
}
