/** `npm run playground`: builds the playground, and opens it in the default browser. */
import { pathToFileURL } from 'node:url';
import { readFlags } from '@tidelog/harness';
import open from 'open';
import { buildPlayground } from './build.ts';

const help = `npm run playground                  build the playground into playground/dist, and open it
npm run playground -- --build-only  do not open a browser`;

const flags = readFlags(help, { 'build-only': { type: 'boolean', default: false } });

await buildPlayground('playground/dist');
const { href } = pathToFileURL('playground/dist/index.html');
console.log(`The playground is at ${href}`);
if (!flags['build-only']) await open(href);
