/** Generates a dashboard's Grafana JSON: stat panels in rows of six, followed by graphs in rows of two. */
import type { Dashboard, StatPanel, Panel } from './dashboard.ts';

const datasource = { type: 'prometheus', uid: 'prometheus' };
const columns = 24;
const statsPerRow = 6;
const graphsPerRow = 2;

export function grafanaDashboard({ name, title, variables = {}, stats, graphs }: Dashboard): object {
  const graphsFrom = Math.ceil(stats.length / statsPerRow) * 4;
  return {
    uid: `tidelog-${name}`,
    title,
    tags: ['tidelog'],
    schemaVersion: 39,
    editable: true,
    refresh: '10s',
    time: { from: 'now-30m', to: 'now' },
    links: [{ type: 'dashboards', title: 'Tidelog', tags: ['tidelog'], asDropdown: true, keepTime: true }],
    templating: { list: Object.entries(variables).map(([label, metric]) => variable(label, metric)) },
    panels: [
      ...stats.map((stat, i) => ({ id: i + 1, ...statPanel(stat), gridPos: place(i, statsPerRow, 4, 0) })),
      ...graphs.map((graph, i) => ({
        id: stats.length + i + 1,
        ...graphOf(graph),
        gridPos: place(i, graphsPerRow, 8, graphsFrom),
      })),
    ],
  };
}

function variable(label: string, metric: string): object {
  const query = `label_values(${metric}, ${label})`;
  const current = { text: 'All', value: '$__all' };
  return {
    name: label,
    type: 'query',
    datasource,
    query,
    refresh: 2,
    multi: true,
    includeAll: true,
    allValue: '.*',
    current,
  };
}

function place(i: number, perRow: number, h: number, from: number): object {
  const w = columns / perRow;
  return { x: (i % perRow) * w, y: from + Math.floor(i / perRow) * h, w, h };
}

function statPanel(stat: StatPanel): object {
  return {
    type: 'stat',
    ...common(stat, { thresholds: { mode: 'absolute', steps: stepsOf(stat) } }),
    options: { reduceOptions: { calcs: ['lastNotNull'] }, colorMode: 'value', graphMode: 'area' },
  };
}

function stepsOf({ redFrom, mustBe }: StatPanel): object[] {
  const from = (value: number | null, color: string): object => ({ value, color });
  if (mustBe !== undefined) return [from(null, 'red'), from(mustBe, 'green'), from(mustBe + 1, 'red')];
  return redFrom === undefined ? [from(null, 'text')] : [from(null, 'green'), from(redFrom, 'red')];
}

function graphOf(graph: Panel): object {
  return {
    type: 'timeseries',
    ...common(graph, { custom: { fillOpacity: 8, showPoints: 'never' }, min: 0 }),
    options: { tooltip: { mode: 'multi', sort: 'desc' } },
  };
}

function common({ title, description, unit, queries }: Panel, defaults: object): object {
  const targets = Object.entries(queries).map(([legendFormat, expr], i) => {
    return { refId: String.fromCharCode(65 + i), datasource, expr, legendFormat };
  });
  return {
    title,
    description,
    datasource,
    targets,
    fieldConfig: { defaults: { unit: unit ?? 'short', ...defaults }, overrides: [] },
  };
}
