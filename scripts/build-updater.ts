/** Bundles the Helm chart's updater into the directory that the argument names. deploy/Dockerfile runs this script. */
import { resolve } from 'node:path';
import { must } from '@tidelog/base';
import { bundleUpdater } from './bundle.ts';

await bundleUpdater(resolve(must(process.argv[2], 'usage: build-updater.ts <directory>')));
