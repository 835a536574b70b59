import { expect, test } from 'vitest';
import { kafkaToolNames, translateKafkaTool } from './kafka-tools.ts';
import { createProgram } from './program.ts';
import { findUsageError } from './testing/usage.ts';

const translations = [
  ['kafka-topics --bootstrap-server a:1 --list', 'topics list --bootstrap-server a:1 --names'],
  ['kafka-topics --create --topic t', 'topics create --topic t'],
  ['kafka-metadata-quorum --bootstrap-server a:1 describe', 'cluster quorum describe --bootstrap-server a:1'],
  ['kafka-cluster cluster-id --bootstrap-server a:1', 'cluster id --bootstrap-server a:1'],
  ['kafka-broker-api-versions --bootstrap-server=a:1', 'debug api-versions --bootstrap-server=a:1'],
  ['kafka-server-start /etc/server.properties', 'server /etc/server.properties'],
  ['kafka-metadata-quorum --bootstrap-server a:1 describe --status', 'cluster quorum describe --bootstrap-server a:1'],
  [
    'kafka-console-consumer --topic t --from-beginning --property print.key=true',
    'consume --topic t --format %k\\t%s\\n --from earliest --isolation-level read_uncommitted --raw',
  ],
  ['kafka-console-consumer --topic t', 'consume --topic t --from latest --isolation-level read_uncommitted --raw'],
  ['kafka-console-share-consumer --topic t', 'consume --topic t --share-group console-share-consumer --raw'],
  [
    'kafka-console-share-consumer --group g --topic t --reject --formatter-property print.delivery=true',
    'consume --topic t --reject --format Delivery:%d\\t%s\\n --share-group g --raw',
  ],
  ['kafka-share-groups --list', 'groups list --type share --names'],
  ['kafka-share-groups --group g --describe --members', 'groups describe --group g --members --type share'],
  [
    'kafka-share-consumer-perf-test --topic t --messages 9 --threads 2',
    'debug perf consume --topic t --num-records 9 --share-group perf-share-consumer',
  ],
  ['kafka-groups --list', 'groups list --type classic,consumer,share'],
  ['kafka-groups --list --share', 'groups list --type share'],
  ['kafka-console-producer --broker-list a:1 --topic t', 'produce --bootstrap-server a:1 --topic t'],
  [
    'kafka-transactions --bootstrap-server a:1 forceTerminateTransaction --transactionalId t',
    'transactions force-terminate --bootstrap-server a:1 --transactional-id t',
  ],
  ['kafka-acls --add --allow-principal User:a --topic t', 'security acls create --allow-principal User:a --topic t'],
  ['kafka-delegation-tokens --describe --command-config a', 'security tokens list --command-config a'],
  ['kafka-configs --help', 'configs --help'],
  [
    'kafka-configs --bootstrap-server a:1 --alter --delete-config k --entity-type=users --entity-name u',
    'security quotas set --user u --delete-config k --bootstrap-server a:1',
  ],
  [
    'kafka-configs --describe --entity-type clients --entity-name c --entity-type users --entity-default',
    'security quotas list --client c --user-defaults',
  ],
  ['kafka-configs --describe --entity-type ips', 'security quotas list --ip'],
  ['kafka-configs --describe --client-defaults', 'security quotas list --client-defaults'],
  [
    'kafka-configs --alter --user x --add-config SCRAM-SHA-256=[password=s],SCRAM-SHA-512=[password=s]',
    'security users set x --mechanism SCRAM-SHA-256 --mechanism SCRAM-SHA-512 --iterations 4096 --password s',
  ],
  [
    'kafka-configs --alter --entity-type brokers --entity-name 1',
    'configs alter --entity-type brokers --entity-name 1 --yes',
  ],
  ['kafka-consumer-groups --list', 'groups list --names'],
  ['kafka-consumer-groups --list --type classic', 'groups list --type classic'],
  ['kafka-consumer-groups --list --type', 'groups list --type classic,consumer'],
  ['kafka-consumer-groups --type --list', 'groups list --type classic,consumer'],
  ['kafka-consumer-groups --delete --all-groups', 'groups delete --all-groups --type classic,consumer'],
  ['kafka-acls --help', 'security acls --help'],
  ['kafka-consumer-perf-test --topic t --messages 9', 'debug perf consume --topic t --num-records 9'],
  ['kafka-producer-perf-test --topic t --num-records 9', 'debug perf produce --topic t --num-records 9'],
  ['kafka-e2e-latency --topic t --num-records 9', 'debug perf latency --topic t --num-records 9'],
  ['kafka-delete-records --offset-json-file f', 'topics delete-records --offset-json-file f --yes'],
  ['kafka-dump-log --files f', 'debug dump-log --files f'],
  ['kafka-features --bootstrap-server a:1 describe', 'cluster features describe --bootstrap-server a:1'],
  ['kafka-get-offsets --broker-list a:1 --topic t', 'topics offsets --bootstrap-server a:1 --topic t'],
  ['kafka-leader-election --election-type preferred', 'topics leader-election --election-type preferred'],
  ['kafka-log-dirs --describe --topic-list t', 'disks list --topic-list t --json'],
  ['kafka-metadata-shell --snapshot f ls', 'debug metadata-shell --snapshot f ls'],
  ['kafka-reassign-partitions --broker-list 1 --generate', 'reassign generate --broker-list 1'],
  ['kafka-storage random-uuid', 'storage random-uuid'],
  ['topics list', 'topics list'],
] as const;

test.each(translations)('%s is translated to tidelog %s', async (given, expected) => {
  const args = translateKafkaTool(given.split(' '));
  expect(args.join(' ')).toBe(expected);
  expect(findUsageError(await createProgram(args[0]), args)).toBeUndefined();
});

test('every tool has a translation in this file', () => {
  const tested = translations.map(([given]) => given.split(' ')[0]);
  expect(kafkaToolNames.filter((name) => !tested.includes(name))).toEqual([]);
});

test('an unsupported tool or a missing action is an error that lists the choices', () => {
  expect(() => translateKafkaTool(['kafka-replica-verification', '--list'])).toThrow(
    'kafka-replica-verification is not supported. Supported tools:',
  );
  expect(() => translateKafkaTool(['kafka-topics'])).toThrow('kafka-topics: specify one of --create,');
});
