import { expect, test } from 'vitest';
import { MetricsRegistry } from './metrics-registry.ts';
import { MetricsText } from './metrics-text.ts';
import { exposeProcess } from './process-metrics.ts';

test("a process that cannot read the kernel's account of it has all other metrics", () => {
  const metrics = new MetricsRegistry();
  exposeProcess(metrics, '/proc/self/no-such-file');
  const out = new MetricsText();
  Array.from(metrics.write(out, 0));
  const text = Buffer.concat(out.end()).toString();
  expect(text).toContain('networkprocessoravgidle_percent ');
  expect(text).not.toContain('linux_disk');
});
