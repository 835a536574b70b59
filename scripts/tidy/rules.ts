/** The allowed dependencies between packages and between the folders of the `log` package. */

/** The packages that each package may import. Test and benchmark packages may import anything. */
export const mayImport: Readonly<Record<string, readonly string[] | 'anything'>> = {
  core: [],
  protocol: ['core'],
  config: ['core'],
  net: ['core', 'protocol'],
  log: ['core', 'protocol'],
  metadata: ['core', 'protocol', 'config'],
  security: ['core', 'protocol', 'config', 'net', 'metadata'],
  raft: ['core', 'protocol', 'log'],
  remote: ['core', 'protocol', 'config', 'log', 'metadata'],
  controller: ['core', 'protocol', 'config', 'net', 'metadata', 'remote', 'security', 'raft'],
  coordinator: ['core', 'protocol', 'config', 'net', 'log', 'metadata'],
  broker: ['core', 'protocol', 'config', 'net', 'log', 'metadata', 'remote', 'security', 'coordinator'],
  client: ['core', 'protocol', 'net', 'security'],
  kafkajs: ['client'],
  operations: ['core', 'protocol', 'metadata', 'client'],
  console: ['core', 'protocol', 'config', 'net', 'metadata', 'security', 'raft', 'coordinator', 'client', 'operations'],
  server: [
    'core',
    'protocol',
    'config',
    'net',
    'log',
    'metadata',
    'security',
    'raft',
    'remote',
    'controller',
    'coordinator',
    'broker',
    'operations',
    'console',
  ],
  // Besides starting servers, the CLI reads log files (dump-log) and sends protocol requests.
  cli: ['core', 'protocol', 'config', 'net', 'log', 'metadata', 'remote', 'security', 'client', 'operations', 'server'],
  testing: ['core', 'protocol', 'config', 'net', 'metadata', 'remote', 'broker', 'client', 'server'],
  // Any package's tests may import the harness; product code may not.
  harness: ['core', 'protocol', 'config', 'net', 'testing'],
  simulation: 'anything',
  conformance: 'anything',
  bench: 'anything',
};

/** The folders of the `log` package, lowest layer first. Each may import only the folders before it. */
export const logLayers: readonly string[] = ['core', 'segment', 'memory', 'shared', 'partition', 'compaction', 'store'];
