/** The worker thread that parses and compares schemas. */
import { serveParent } from '@tidelog/base/worker';
import { schemaJobs } from './schema-jobs.ts';

serveParent(() => schemaJobs);
