import { expect, test } from 'vitest';
import { translateKafkaTool } from './kafka-tools.ts';

test.each([
  ['kafka-topics --bootstrap-server a:1 --list', 'topics list --bootstrap-server a:1 --names'],
  ['kafka-topics --create --topic t', 'topics create --topic t'],
  ['kafka-metadata-quorum --bootstrap-server a:1 describe', 'quorum describe --bootstrap-server a:1'],
  ['kafka-cluster cluster-id --bootstrap-server a:1', 'cluster id --bootstrap-server a:1'],
  ['kafka-broker-api-versions --bootstrap-server=a:1', 'api-versions --bootstrap-server=a:1'],
  ['kafka-server-start /etc/server.properties', 'server /etc/server.properties'],
  ['kafka-metadata-quorum --bootstrap-server a:1 describe --status', 'quorum describe --bootstrap-server a:1'],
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
  ['kafka-share-groups --list', 'share-groups list --names'],
  ['kafka-share-groups --group g --describe --members', 'share-groups describe --group g --members'],
  [
    'kafka-share-consumer-perf-test --topic t --messages 9 --threads 2',
    'perf consume --topic t --num-records 9 --share-group perf-share-consumer',
  ],
  ['kafka-groups --list', 'groups list --type classic,consumer,share'],
  ['kafka-groups --list --share', 'groups list --type share'],
  ['kafka-console-producer --broker-list a:1 --topic t', 'produce --bootstrap-server a:1 --topic t'],
  [
    'kafka-transactions --bootstrap-server a:1 forceTerminateTransaction --transactionalId t',
    'transactions force-terminate --bootstrap-server a:1 --transactional-id t',
  ],
  ['kafka-acls --add --allow-principal User:a --topic t', 'acls create --allow-principal User:a --topic t'],
  ['kafka-delegation-tokens --describe --command-config a', 'tokens list --command-config a'],
  ['kafka-configs --help', 'configs --help'],
  [
    'kafka-configs --bootstrap-server a:1 --alter --delete-config k --entity-type=users --entity-name u',
    'quotas set --user u --delete-config k --bootstrap-server a:1',
  ],
  [
    'kafka-configs --describe --entity-type clients --entity-name c --entity-type users --entity-default',
    'quotas list --client c --user-defaults',
  ],
  ['kafka-configs --describe --entity-type ips', 'quotas list --ip'],
  ['kafka-configs --describe --client-defaults', 'quotas list --client-defaults'],
  [
    'kafka-configs --alter --user x --add-config SCRAM-SHA-256=[password=s],SCRAM-SHA-512=[password=s]',
    'users set x --mechanism SCRAM-SHA-256 --mechanism SCRAM-SHA-512 --iterations 4096 --password s',
  ],
  [
    'kafka-configs --alter --entity-type brokers --entity-name 1',
    'configs alter --entity-type brokers --entity-name 1 --yes',
  ],
  ['topics list', 'topics list'],
])('%s is translated to tidelog %s', (given, done) => {
  expect(translateKafkaTool(given.split(' ')).join(' ')).toBe(done);
});

test('an unsupported tool or a missing action is an error that lists the choices', () => {
  expect(() => translateKafkaTool(['kafka-replica-verification', '--list'])).toThrow(
    'kafka-replica-verification is not supported. Supported tools:',
  );
  expect(() => translateKafkaTool(['kafka-topics'])).toThrow('kafka-topics: specify one of --create,');
});
