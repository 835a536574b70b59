/**
 * Runs a short chaos test with each network fault mechanism, using real processes and a third-party client. No
 * acknowledged record may be lost, duplicated, reordered or different between replicas. Use `npm run explore -- chaos`
 * for longer runs.
 */
import { describe, expect, test } from 'vitest';
import { runChaos } from '../chaos/chaos-run.ts';
import { formatResult } from '../chaos/report.ts';
import { requireTools } from '../support/requirements.ts';

const seed = Number(process.env['TIDELOG_CHAOS_SEED'] ?? 1);

describe('chaos', requireTools('kcat', 'librdkafka'), () => {
  test.each([{ proxies: false }, { proxies: true }])('a short run (%o) finds no anomalies', async ({ proxies }) => {
    const lines: string[] = [];
    const result = await runChaos({ seed, minutes: 0.6, proxies, log: (line) => lines.push(line) });
    for (const line of formatResult(result)) console.log(line);
    expect(result.findings, lines.join('\n')).toEqual([]);
    expect(result.acknowledged).toBeGreaterThan(1000);
    expect(result.rejected).toBeGreaterThan(0);
    expect([...result.faults.values()].reduce((sum, count) => sum + count, 0)).toBeGreaterThan(2);
  });
});
