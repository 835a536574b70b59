/** Generates the metrics and admin API references from the responses of a running broker. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { createCluster, freePorts } from '@tidelog/testing';
import { blocks, code, table, text } from '../markdown.ts';

interface Schema {
  readonly type?: string | readonly string[];
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

interface Operation {
  readonly summary?: string;
  readonly description?: string;
  readonly parameters?: readonly {
    name: string;
    in: string;
    required?: boolean;
    description?: string;
    schema?: Schema;
  }[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema?: Schema }>> };
}

export async function httpReferences(): Promise<{ metrics: string; adminApi: string; openApi: string }> {
  const [http, admin] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const settings = { 'http.listeners': `${http}`, 'admin.listeners': `${admin}` };
  await using cluster = await createCluster({ settings, topics: { orders: { records: [{ value: 'a' }] } } });
  // Run a transaction and a group, so that their metrics have series whose labels can be listed.
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka
    .producer({ transactionalId: 'id' })
    .transaction((transaction) => transaction.send('orders', { value: 'b' }));
  void kafka.consumer({ group: 'group', topics: ['orders'], commitIntervalMs: 1 }).run(() => undefined);
  await cluster.waitForGroup('group');
  const openApi = await read(`${admin}/api/openapi.json`);
  return { metrics: metricsReference(await read(`${http}/metrics`)), adminApi: adminApiReference(openApi), openApi };
}

/** Retries, because a broker opens its HTTP listeners after it is ready. */
async function read(url: string): Promise<string> {
  for (let attempt = 0; attempt < 600; attempt++) {
    const response = await fetch(url).catch(() => undefined);
    if (response?.ok === true) return await response.text();
    await sleep(100);
  }
  throw new Error(`cannot read ${url}`);
}

function metricsReference(scrape: string): string {
  const families = Array.from(scrape.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)\n((?:[^#\n].*\n)*)/gm), (match) => {
    const [, name = '', help = '', type = '', series = ''] = match;
    const labels = new Set(Array.from(series.matchAll(/[{,](\w+)="/g), ([, label = '']) => code(label)));
    return { name, help, facts: `Type: ${type}${labels.size === 0 ? '' : ` · Labels: ${[...labels].join(', ')}`}` };
  }).toSorted((one, other) => one.name.localeCompare(other.name));
  const byPrefix = Map.groupBy(families, ({ name }) => /^(kafka_[a-z]+|[a-z]+)/.exec(name)?.[0]);
  return blocks(
    '# Metrics',
    'A node that is both a broker and a controller serves these metrics at `/metrics` with the default settings. ' +
      'Labels are listed for the metrics that have a value on a small healthy cluster. See ' +
      '[Monitoring](../operate/monitoring.md) for the key metrics and for the names that other exporters use.',
    ...Array.from(byPrefix).flatMap(([prefix, members]) => [
      `## ${prefix}`,
      ...members.map(({ name, help, facts }) => `**${code(name)}**\\\n${text(help)}\\\n${facts}`),
    ]),
  );
}

function adminApiReference(openApi: string): string {
  const { paths } = JSON.parse(openApi) as { paths: Record<string, Record<string, Operation>> };
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => operationOf(`${method.toUpperCase()} ${path}`, operation)),
  );
  return blocks(
    '# Admin API',
    'The brokers serve this HTTP API on `admin.listeners`. See [Web console](../operate/console.md#admin-api) for ' +
      'authentication and examples. Errors use the problem details format (RFC 9457). The same description is ' +
      'available as <a href="../openapi.json" download>openapi.json</a>.',
    ...operations,
  );
}

function operationOf(
  title: string,
  { summary = '', description = '', parameters = [], requestBody }: Operation,
): string {
  const body = Object.values(requestBody?.content ?? {})[0]?.schema;
  const fields = Object.entries(body?.properties ?? {}).map(([name, schema]) => {
    return {
      name,
      in: 'body',
      required: body?.required?.includes(name) === true,
      description: schema.description,
      schema,
    };
  });
  const rows = [...parameters, ...fields].map(({ name, in: place, required, description: meaning = '', schema }) => {
    const type =
      schema?.enum?.map((value) => code(String(value))).join(', ') ?? [schema?.type ?? 'any'].flat().join(' or ');
    return [
      code(name),
      `${place}${required === true && schema?.default === undefined ? ', required' : ''}`,
      type,
      text(meaning),
    ];
  });
  return blocks(
    `## ${code(title)}`,
    text(summary),
    text(description),
    table(['Parameter', 'In', 'Type', 'Description'], rows),
  );
}
