/**
 * The entry point of the Helm chart's updater. It logs each change of its status, and serves that status over HTTP.
 * Its pod is ready only when the update is done, so that `helm --wait` waits for the whole update.
 */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ApiException, KubeConfig } from '@kubernetes/client-node';
import { must } from '@tidelog/base';
import { pino } from 'pino';
import { Updater, type UpdateStatus } from './updater.ts';

const port = 8080;
const stepIntervalMs = 2000;

const text = { type: 'string' } as const;
const { values } = parseArgs({ options: { namespace: text, statefulset: text, 'values-hash': text } });
const config = new KubeConfig();
config.loadFromCluster();
const updater = new Updater(config, {
  namespace: must(values.namespace, '--namespace is required'),
  name: must(values.statefulset, '--statefulset is required'),
  valuesHash: must(values['values-hash'], '--values-hash is required'),
});
const logger = pino({ base: null, timestamp: pino.stdTimeFunctions.isoTime });

let status: UpdateStatus = { isDone: false, message: 'starting' };
createServer((_, response) => response.writeHead(status.isDone ? 200 : 503).end(status.message)).listen(port);
// PID 1 in a container ignores unhandled signals.
process.on('SIGTERM', () => process.exit());

for (;;) {
  const next = await updater.step().catch(statusOfFailure);
  if (next.message !== status.message) logger.info(next.message);
  status = next;
  await sleep(stepIntervalMs);
}

function statusOfFailure(error: unknown): UpdateStatus {
  // The message of an ApiException includes the response headers, which differ each time.
  const detail = error instanceof ApiException ? `HTTP status ${error.code}: ${String(error.body).trim()}` : error;
  return { isDone: false, message: `retrying a failed request to the Kubernetes API: ${String(detail)}` };
}
