/** Builds a dashboard with Grafana's Foundation SDK: a row of stat panels, followed by graphs in rows of two. */
import * as common from '@grafana/grafana-foundation-sdk/common';
import * as grafana from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { PanelBuilder as TimeSeriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries';
import type { Dashboard, Panel, StatPanel } from './dashboard.ts';

const datasource: common.DataSourceRef = { type: 'prometheus', uid: '${datasource}' };
const columns = 24;
const maxStatsPerRow = 6;

/** Without this mapping, Grafana shows a missing value in the color of the lowest threshold, which can be green. */
const missingIsUnknown: grafana.ValueMapping = {
  type: grafana.MappingType.SpecialValue,
  options: { match: grafana.SpecialValueMatch.NullAndNan, result: { text: 'Unknown', color: 'orange' } },
};

/** Returns the dashboard in Grafana's classic JSON model, which file provisioning reads in every Grafana version. */
export function grafanaDashboard({ name, title, variables = {}, stats, graphs }: Dashboard): object {
  const otherDashboards = new grafana.DashboardLinkBuilder('Tidelog')
    .type(grafana.DashboardLinkType.Dashboards)
    .tags(['tidelog'])
    .asDropdown(true)
    .includeVars(true)
    .keepTime(true);
  const dashboard = new grafana.DashboardBuilder(title)
    .uid(`tidelog-${name}`)
    .tags(['tidelog'])
    .refresh('10s')
    .time({ from: 'now-30m', to: 'now' })
    .link(otherDashboards)
    .variables([
      new grafana.DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'),
      queryVariable('cluster', 'label_values(up{job="tidelog"}, kafka_cluster)').label('Cluster'),
      ...Object.entries(variables).map(([label, metric]) =>
        queryVariable(label, `label_values(${inCluster(metric)}, ${label})`)
          .multi(true)
          .includeAll(true)
          .allValue('.*')
          .current({ text: 'All', value: '$__all' }),
      ),
    ]);
  const panels = [
    ...stats.map((stat, i) => statPanel(stat).height(4).span(statWidth(i, stats.length))),
    ...graphs.map((graph) =>
      graphPanel(graph)
        .height(8)
        .span(columns / 2),
    ),
  ];
  for (const [i, panel] of panels.entries()) dashboard.withPanel(panel.id(i + 1));
  return dashboard.build();
}

/** Restricts every metric in a PromQL expression to the cluster that the dashboard's variable selects. */
export function inCluster(expression: string): string {
  return expression.replaceAll(
    /\b(up|(?:kafka|tidelog|process|nodejs)_\w+)\b(?:\{([^}]*)\})?/g,
    (_, metric: string, matchers?: string) =>
      `${metric}{job="tidelog",kafka_cluster="$cluster"${matchers === undefined ? '' : `,${matchers}`}}`,
  );
}

function queryVariable(name: string, query: string): grafana.QueryVariableBuilder {
  return new grafana.QueryVariableBuilder(name)
    .datasource(datasource)
    .query(query)
    .refresh(grafana.VariableRefresh.OnTimeRangeChanged);
}

/** Makes the stat panels fill each row, because the SDK starts a new row only after a full one. */
function statWidth(index: number, count: number): number {
  const position = index % maxStatsPerRow;
  const inRow = Math.min(maxStatsPerRow, count - (index - position));
  return Math.floor((columns + position) / inRow);
}

/** Uses instant queries, because a range query would keep showing the last value of a series that has ended. */
function statPanel(stat: StatPanel): StatBuilder {
  const queries = Object.entries(stat.queries);
  return described(new StatBuilder(), stat)
    .targets(queries.map(([legend, query], i) => target(i, legend, withoutUnprovenHealth(query, stat)).instant()))
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(['last']))
    .graphMode(common.BigValueGraphMode.None)
    .mappings([missingIsUnknown])
    .thresholds(new grafana.ThresholdsConfigBuilder().mode(grafana.ThresholdsMode.Absolute).steps(stepsOf(stat)));
}

/** A broker that service discovery has dropped has no `up` series, but it is still registered. */
const isBrokerUnscraped =
  'max(kafka_controller_kafkacontroller_activebrokercount + kafka_controller_kafkacontroller_fencedbrokercount) > ' +
  'count(kafka_server_replicamanager_leadercount)';

/** Drops a healthy value while a node is down or not scraped, because that node could have the problem. */
function withoutUnprovenHealth(query: string, { redFrom, mustBe, isClusterWide }: StatPanel): string {
  if (isClusterWide || (redFrom ?? mustBe) === undefined) return query;
  const isUnhealthy = mustBe === undefined ? `>= ${redFrom}` : `!= ${mustBe}`;
  return `(${query}) ${isUnhealthy} or ((${query}) unless on () up == 0 unless on () ${isBrokerUnscraped})`;
}

function stepsOf({ redFrom, mustBe }: StatPanel): grafana.Threshold[] {
  const from = (value: number | null, color: string): grafana.Threshold => ({ value, color });
  if (mustBe !== undefined) return [from(null, 'red'), from(mustBe, 'green'), from(mustBe + 1, 'red')];
  return redFrom === undefined ? [from(null, 'text')] : [from(null, 'green'), from(redFrom, 'red')];
}

function graphPanel(graph: Panel): TimeSeriesBuilder {
  const { TooltipDisplayMode, SortOrder } = common;
  return described(new TimeSeriesBuilder(), graph)
    .targets(Object.entries(graph.queries).map(([legend, query], i) => target(i, legend, query).range()))
    .min(0)
    .fillOpacity(8)
    .showPoints(common.VisibilityMode.Never)
    .legend(new common.VizLegendOptionsBuilder().showLegend(true))
    .tooltip(new common.VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi).sort(SortOrder.Descending));
}

function described<Builder extends StatBuilder | TimeSeriesBuilder>(builder: Builder, panel: Panel): Builder {
  const { title, description, unit = 'short' } = panel;
  builder.title(title).description(description).unit(unit).datasource(datasource);
  return builder;
}

function target(index: number, legend: string, query: string): DataqueryBuilder {
  return new DataqueryBuilder()
    .refId(String.fromCharCode(65 + index))
    .expr(inCluster(query))
    .legendFormat(legend);
}
