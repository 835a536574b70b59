/** Reads the options that a job or a schedule was added with, so that a tool can copy or edit it. */
import { Chunks } from '@tidelog/base';
import { jobHeaderOf, ListJobs, ListSchedules, type BatchRecord } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { applicationHeadersOf, retryPolicyOf, withRecords } from './job-records.ts';
import type { JobOptions } from './options.ts';

export interface JobTemplate {
  readonly value: Buffer | null;
  readonly options: JobOptions;
}

const maxTemplatesPerRequest = 100;

/** Returns undefined if the queue has no such job. */
export async function readJobTemplate(cluster: Cluster, queue: string, id: string): Promise<JobTemplate | undefined> {
  const response = await cluster.request(routeTo.leader(queue, 0), ListJobs, { queue, id });
  throwIfError(`Cannot read job ${id} of queue ${queue}`, response.errorCode, response.errorMessage);
  return withRecords(response).map(([, record]) => templateOf(record))[0];
}

/** Returns the jobs of the schedules that exist, by ID. */
export async function readScheduleTemplates(
  cluster: Cluster,
  queue: string,
  ids: readonly string[],
): Promise<Map<string, JobTemplate>> {
  const found = new Map<string, JobTemplate>();
  for (let start = 0; start < ids.length; start += maxTemplatesPerRequest) {
    const templatesOf = ids.slice(start, start + maxTemplatesPerRequest);
    const response = await cluster.request(routeTo.leader(queue, 0), ListSchedules, { queue, templatesOf });
    throwIfError(`Cannot read the schedules of queue ${queue}`, response.errorCode, response.errorMessage);
    for (const { id, template } of response.templates) {
      const records = withRecords({ jobs: [{ offset: 0 }], records: Chunks.of(template) });
      for (const [, record] of records) found.set(id, templateOf(record));
    }
  }
  return found;
}

function templateOf(record: BatchRecord): JobTemplate {
  const { name, priority } = jobHeaderOf(record.headers);
  const { attempts, backoff } = retryPolicyOf(record, { attempts: undefined, backoff: undefined });
  const retries = { attempts, backoff: typeof backoff === 'function' ? undefined : backoff };
  return { value: record.value, options: { name, priority, ...retries, headers: [...applicationHeadersOf(record)] } };
}
