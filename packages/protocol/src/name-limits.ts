/**
 * The length limits of all names that a client chooses and a node stores. The wire format allows 32,767 bytes, but a
 * stored name is repeated in logs, metrics, health reports and the responses to other clients. The limits are several
 * times the longest names that frameworks generate, which combine a topic or application name with a UUID.
 *
 * A name is measured in UTF-8 after decoding, because invalid bytes grow when they are encoded again.
 */
import { ErrorCode, type Rejection } from './errors.ts';

const maxIdBytes = 1024;
/** A principal can be the distinguished name of a certificate. */
const maxPrincipalBytes = 4096;
/** A generated member ID is the client ID or instance ID followed by a dash and a 36-character UUID. */
const memberIdSuffixBytes = 37;

const limits = {
  'group ID': maxIdBytes,
  'member ID': maxIdBytes + memberIdSuffixBytes,
  'group instance ID': maxIdBytes,
  'client ID': maxIdBytes,
  'rack ID': maxIdBytes,
  'protocol type': maxIdBytes,
  'protocol name': maxIdBytes,
  // As in Kafka, a member may subscribe to a name that no topic can have.
  'subscribed topic name': maxIdBytes,
  'transactional ID': maxIdBytes,
  'client software name or version': maxIdBytes,
  'client metrics subscription name': maxIdBytes,
  'ACL host': maxIdBytes,
  'ACL resource name': maxPrincipalBytes,
  'user name': maxPrincipalBytes,
  principal: maxPrincipalBytes,
};

export type NameKind = keyof typeof limits;

/** Returns the error for the first name that is too long, or undefined if there is none. */
export function checkNameLength(kind: NameKind, names: string | null | readonly string[]): Rejection | undefined {
  if (typeof names !== 'string') {
    const tooLong = names?.find((name) => isTooLong(kind, name));
    return tooLong === undefined ? undefined : checkNameLength(kind, tooLong);
  }
  if (!isTooLong(kind, names)) return undefined;
  return {
    errorCode: kind === 'group ID' ? ErrorCode.INVALID_GROUP_ID : ErrorCode.INVALID_REQUEST,
    errorMessage: `The ${kind} has ${Buffer.byteLength(names)} bytes; the maximum is ${limits[kind]}.`,
  };
}

function isTooLong(kind: NameKind, name: string): boolean {
  return name.length * 3 > limits[kind] && Buffer.byteLength(name) > limits[kind];
}
