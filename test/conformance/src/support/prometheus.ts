/** Runs a Prometheus server that scrapes a cluster and evaluates Tidelog's alert rules. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProcessCluster } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

interface Alert {
  readonly state: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface Series {
  readonly metric: Sample['metric'];
  readonly values: readonly Sample['value'][];
}

interface PrometheusOptions {
  /** `fast` scrapes every second and shortens the alerts' delays. `production` has the timing of deploy/. */
  readonly timing?: 'fast' | 'production';
  /** The bearer token for scrapes. */
  readonly token?: string;
}

export class Prometheus implements AsyncDisposable {
  readonly #directory: string;
  readonly #port: number;
  readonly #child: ChildProcess;

  private constructor(directory: string, port: number) {
    this.#directory = directory;
    this.#port = port;
    const args = [`--config.file=${directory}/prometheus.yml`, `--storage.tsdb.path=${directory}/data`];
    this.#child = spawn('prometheus', [...args, `--web.listen-address=127.0.0.1:${port}`], { stdio: 'ignore' });
  }

  static async start(cluster: ProcessCluster, options: PrometheusOptions = {}): Promise<Prometheus> {
    const { timing = 'fast', token } = options;
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-prometheus-'));
    const rules = readFileSync(join(import.meta.dirname, '../../../../deploy/alerts.yml'), 'utf8');
    // Shorten the `for` durations of up to a minute, and keep their order, which decides what an alert suppresses.
    // The others would fire merely because the machine is loaded.
    const shortened = rules.replaceAll('for: 30s', 'for: 5s').replaceAll('for: 1m', 'for: 10s');
    writeFileSync(join(directory, 'alerts.yml'), timing === 'fast' ? shortened : rules);
    const interval = timing === 'fast' ? '1s' : '5s';
    // Tidelog's cluster label, and the labels that the Strimzi operator adds to its scrape targets.
    const targets = cluster.nodes.map(({ nodeId, httpPort }) => ({
      targets: [`127.0.0.1:${httpPort}`],
      labels: {
        kafka_cluster: 'tide',
        namespace: 'kafka',
        strimzi_io_cluster: 'tide',
        strimzi_io_name: 'tide-kafka',
        kubernetes_pod_name: `tide-${nodeId}`,
        container: 'kafka',
      },
    }));
    const authorization = token === undefined ? undefined : { credentials: token };
    const config = {
      global: { scrape_interval: interval, evaluation_interval: interval },
      rule_files: ['alerts.yml'],
      scrape_configs: [{ job_name: 'tidelog', static_configs: targets, authorization }],
    };
    writeFileSync(join(directory, 'prometheus.yml'), JSON.stringify(config));
    const [port = 0] = await freePorts(1);
    return new Prometheus(directory, port);
  }

  /** Runs an instant query. Rejects if Prometheus returns an error. */
  async query(query: string): Promise<readonly Sample[]> {
    const { result } = await this.#get<{ readonly result: readonly Sample[] }>(
      `query?query=${encodeURIComponent(query)}`,
    );
    return result;
  }

  async firing(): Promise<string[]> {
    const { alerts } = await this.#get<{ readonly alerts: readonly Alert[] }>('alerts');
    return alerts.filter(({ state }) => state === 'firing').map(({ labels }) => labels['alertname'] ?? '');
  }

  /** Returns each time at which an alert began to fire, in milliseconds since the Unix epoch. */
  async fired(): Promise<{ readonly name: string; readonly time: number }[]> {
    const query = encodeURIComponent('(ALERTS{alertstate="firing"} unless ALERTS offset 1s)[1h:1s]');
    const { result } = await this.#get<{ readonly result: readonly Series[] }>(`query?query=${query}`);
    return result.flatMap(({ metric, values }) =>
      values.map(([seconds]) => ({ name: metric['alertname'] ?? '', time: seconds * 1000 })),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = new Promise((done) => void this.#child.once('exit', done));
    if (this.#child.exitCode === null && this.#child.kill()) await ended;
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #get<Data>(path: string): Promise<Data> {
    const response = await fetch(`http://127.0.0.1:${this.#port}/api/v1/${path}`);
    const body = (await response.json()) as { readonly data: Data; readonly error?: string };
    if (!response.ok) throw new Error(`Prometheus request ${path} failed: ${body.error}`);
    return body.data;
  }
}
