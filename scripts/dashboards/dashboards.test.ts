import { join } from 'node:path';
import { expect, test } from 'vitest';
import { grafanaDashboard } from './grafana.ts';
import { dashboards as coreDashboards } from './panels.ts';
import { remoteDashboard } from './remote-panels.ts';

const dashboards = [...coreDashboards, remoteDashboard];
const directory = join(import.meta.dirname, '../../deploy/grafana/dashboards');

test.each(dashboards)('the JSON file of dashboard "$name" matches panels.ts (update with vitest -u)', async (one) => {
  const text = `${JSON.stringify(grafanaDashboard(one), null, 1)}\n`;
  await expect(text).toMatchFileSnapshot(join(directory, `${one.name}.json`));
});
