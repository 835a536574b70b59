#!/usr/bin/env node
// The package's command in a clone of the repository, where it runs from the sources.
process.argv.splice(2, 0, 'testing');
await import('../../scripts/run.mjs');
