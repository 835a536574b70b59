#!/usr/bin/env node
// Entry point of the published package's command; see run-with-cluster.ts.
try {
  require('../command.js').main(process.argv.slice(2));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
