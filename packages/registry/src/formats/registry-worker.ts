/** The worker thread that parses and compares schemas. */
import { serveParent } from '@tidelog/core/worker';
import { schemaJobs } from './schema-jobs.ts';

serveParent(() => schemaJobs);
