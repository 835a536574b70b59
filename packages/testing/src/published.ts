/** Entry point of the published bundle. Only the package's command can reach `main`; see test-kit-bundle.ts. */
export * from './public.ts';
export { main } from './run-with-cluster.ts';
