/**
 * `tidelog debug api-versions`: lists the API versions that each broker supports, like kafka-broker-api-versions. An
 * unreachable broker is not an error, because health checks run this command from hosts that may be unable to reach the
 * advertised addresses.
 */
import { addressText, tidelogVersion } from '@tidelog/base';
import { KafkaError, routeTo, type Kafka } from '@tidelog/client';
import { apiByKey, ApiVersions, errorName, unsupportedApis, type ResponseOf } from '@tidelog/protocol';
import type { Command } from 'commander';
import { noRetry } from '../../support/admin.ts';
import { withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printJson, printTable } from '../../support/output.ts';

type SupportedApis = ResponseOf<typeof ApiVersions>['apiKeys'];

interface BrokerVersions {
  readonly brokers: readonly string[];
  readonly apis: SupportedApis;
}

export function addApiVersions(debug: Command): void {
  withCommonOptions(
    debug.command('api-versions').description('list the API versions that each broker supports'),
  ).action((flags: CommonFlags) => withClient(flags, (kafka) => show(kafka, flags)));
}

async function show(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const { brokers } = await kafka.admin.describeCluster(noRetry);
  const responses = await Promise.all(
    brokers.map(async ({ nodeId: brokerId, host, port }) => {
      const request = { clientSoftwareName: 'tidelog-cli', clientSoftwareVersion: tidelogVersion };
      const broker = `${brokerId} (${addressText({ host, port })})`;
      try {
        const { errorCode, apiKeys } = await kafka.cluster.requestOnce(routeTo.broker(brokerId), ApiVersions, request);
        if (errorCode !== 0) throw new Error(`ApiVersions failed on broker ${brokerId}: ${errorName(errorCode)}`);
        return { broker, apis: apiKeys };
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return { broker: `${broker} (unreachable)`, apis: [] };
      }
    }),
  );
  const alike = Map.groupBy(responses, ({ apis }) => JSON.stringify(apis));
  const shown = Array.from(alike.values(), (same): BrokerVersions => {
    return { brokers: same.map(({ broker }) => broker), apis: same[0]?.apis ?? [] };
  });
  if (flags.json === true) return printJson(shown);
  for (const { brokers: names, apis } of shown) {
    console.log(`Brokers ${names.join(', ')}`);
    printTable(apis, [
      { title: 'API', value: ({ apiKey }) => apiByKey(apiKey)?.name ?? unsupportedApis.get(apiKey) ?? 'unknown' },
      { title: 'KEY', value: ({ apiKey }) => apiKey, right: true },
      { title: 'VERSIONS', value: ({ minVersion, maxVersion }) => `${minVersion} to ${maxVersion}` },
    ]);
  }
}
