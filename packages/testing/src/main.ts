/** The entry point of `npx @tidelog/testing` in a clone of the repository. */
import { main } from './run-with-cluster.ts';

await main(process.argv.slice(2));
