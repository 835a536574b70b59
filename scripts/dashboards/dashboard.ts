/** The types that describe a Grafana dashboard: single-value stat panels and time series graphs. */
export interface Panel {
  readonly title: string;
  /** The description that Grafana shows in the panel's tooltip. */
  readonly description: string;
  /** Grafana's name for the unit. The default is a plain number. */
  readonly unit?: 'Bps' | 'bytes' | 's' | 'ms' | 'percentunit' | 'cps';
  /** The PromQL queries, keyed by legend. `grafanaDashboard` restricts each metric to the selected cluster. */
  readonly queries: Readonly<Record<string, string>>;
}

export interface StatPanel extends Panel {
  /** The value is shown in red at or above this threshold. Without a threshold it has no color. */
  readonly redFrom?: number;
  /** The only healthy value. Any other value is shown in red. */
  readonly mustBe?: number;
  /** True if one node's report proves a healthy value. Otherwise that value is unknown while any node is down. */
  readonly isClusterWide?: true;
}

export interface Dashboard {
  readonly name: string;
  readonly title: string;
  /** The variables besides the data source and the cluster. Maps a label to the metric that supplies its values. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly stats: readonly StatPanel[];
  readonly graphs: readonly Panel[];
}
