/** Explains why the observer cannot connect to a bootstrap server or use a broker. */
import { addressText } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { causes, finding } from './causes.ts';
import type { BootstrapServer, Examination } from './examination.ts';
import { numbered } from './phrases.ts';
import { behavior, type ProbeResult } from './probe.ts';

/** Reports the failed bootstrap servers, except those that are also a broker's address and are reported as such. */
export function bootstrapFindings({ bootstrap, brokers }: Examination): Finding[] {
  const isBroker = ({ address, probe }: BootstrapServer): boolean =>
    brokers.some((broker) => broker.address.port === address.port && broker.probe.kind === probe.kind);
  return bootstrap.filter((server) => server.probe.kind !== 'ok' && !isBroker(server)).map(bootstrapFinding);
}

function bootstrapFinding({ address, probe }: BootstrapServer): Finding {
  const problem = `${addressText(address)} ${behavior(probe)}.`;
  switch (probe.kind) {
    case 'connectionRefused':
      return finding('cannot-connect', `Connection refused at ${addressText(address)}.`, {
        remedy: 'Start the cluster, or set --bootstrap-server to an address from a broker\'s "listeners" setting.',
      });
    case 'unknownHost':
      return finding('cannot-connect', `Cannot resolve host ${address.host}.`, {
        remedy: 'Check the host name in --bootstrap-server.',
      });
    case 'timeout':
      return finding('node-unresponsive', problem);
    case 'starting':
      return finding('no-quorum', problem, {
        remedy: `${causes['no-quorum'].advice} The node's /readyz endpoint names the controllers that it cannot reach.`,
      });
    default:
      return finding('cannot-connect', problem, { remedy: connectRemedy(probe) });
  }
}

export function connectRemedy(probe: ProbeResult): string {
  switch (probe.kind) {
    case 'tls':
      return 'Set security.protocol=SSL in the --command-config file, or connect to a plaintext listener.';
    case 'plaintext':
      return 'Set security.protocol to PLAINTEXT or SASL_PLAINTEXT, or connect to a TLS listener.';
    case 'tlsFailed':
      return (
        "Check that the broker's certificate has not expired, covers this host name and is signed by a CA in " +
        'ssl.truststore.location. If the listener requires a client certificate, check ssl.keystore.location.'
      );
    case 'sasl':
      return 'Set security.protocol, sasl.mechanism and sasl.jaas.config in the --command-config file.';
    case 'authenticationFailed':
      return (
        'Check security.protocol, sasl.mechanism and sasl.jaas.config in the --command-config file. ' +
        '"tidelog security users list" shows the SCRAM users.'
      );
    case 'noToken':
      return causes['identity-provider'].advice;
    case 'controller':
    case 'http':
      return 'Use the client port from the broker\'s "listeners" setting (9092 by default).';
    default:
      return causes['cannot-connect'].advice;
  }
}

/** Reports the brokers that respond but return no report, so that a partial view is never taken for a healthy one. */
export function unknownStateFindings({ brokers }: Examination): Finding[] {
  const reasons = [
    [
      'denied',
      'this principal is not authorized to read it',
      'Grant the principal Describe and DescribeConfigs on the cluster ("tidelog security acls create --cluster"), ' +
        'or use the credentials of a super user.',
    ],
    ['unsupported', 'only Tidelog brokers report it', 'Check the metrics and the log of each broker.'],
  ] as const;
  return reasons.flatMap(([kind, reason, remedy]) => {
    const ids = brokers.filter(({ noReport }) => noReport === kind).map(({ id }) => id);
    if (ids.length === 0) return [];
    const what = `The state of the quorum, disks, groups and transactions on ${numbered('broker', ids)}`;
    return [finding('unknown', `${what} is unknown, because ${reason}.`, { remedy })];
  });
}
