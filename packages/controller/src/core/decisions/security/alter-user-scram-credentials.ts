/**
 * Applies AlterUserScramCredentials (KIP-554). The client sends a salted password, never the password itself. The
 * controller stores only the derived keys that are needed to verify an authentication. The changes for each user are
 * atomic. Deleting a user's last credential also removes its delegation tokens, with which it could still authenticate.
 */
import type { MetadataImage, MetadataRecord } from '@tidelog/metadata';
import {
  checkNameLength,
  ErrorCode,
  type AlterUserScramCredentials,
  type Rejection,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { credentialOf, scramHashes, scramMechanisms, scramNumbers, storedIterations } from '@tidelog/security/sasl';
import type { DecisionContext, SteppedDecision } from '../../decision.ts';
import { mapEach } from '../../lists.ts';
import { credentialBytes } from '../../metadata-limits.ts';
import { rejection, type MaybeRejection } from '../../rejection.ts';

export type AlterUserScramCredentialsRequest = RequestOf<typeof AlterUserScramCredentials>;
type Deletion = AlterUserScramCredentialsRequest['deletions'][number];
type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number];

export function* decideAlterUserScramCredentials(
  { image, budget }: DecisionContext,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
): SteppedDecision<ResponseInputOf<typeof AlterUserScramCredentials>> {
  const rejections = new Map<string, Rejection>();
  const records = new Map<string, MetadataRecord[]>();
  const seen = new Set<string>();
  const alter = (change: Deletion | Upsertion, failure: MaybeRejection, record: () => MetadataRecord): void => {
    const { name, mechanism } = change;
    const key = `${mechanism}:${name}`;
    const rejected = seen.has(key) ? twice : failure;
    seen.add(key);
    if (rejected !== undefined && !rejections.has(name)) rejections.set(name, rejected);
    records.set(name, [...(records.get(name) ?? []), ...(rejected === undefined ? [record()] : [])]);
  };
  for (const deletion of deletions) {
    yield;
    const { name, mechanism } = deletion;
    const exists = image.scram.get(mechanism, name) !== undefined;
    alter(deletion, check(deletion) ?? (exists ? undefined : unknown), () => {
      return { type: 'removeUserScramCredential', name, mechanism };
    });
  }
  for (const upsertion of upsertions) {
    yield;
    const current = image.scram.get(upsertion.mechanism, upsertion.name);
    const growth = credentialBytes(upsertion) - credentialBytes(current);
    alter(upsertion, checkUpsertion(upsertion) ?? budget.take('scram_credentials', growth), () => recordOf(upsertion));
  }
  const results = yield* mapEach(records.keys(), (user) => {
    return { user, errorCode: ErrorCode.NONE, errorMessage: null, ...rejections.get(user) };
  });
  const accepted = [...records].filter(([user]) => !rejections.has(user));
  const deleted = new Set(accepted.flatMap(([user, all]) => (deletesUser(image, user, all) ? `User:${user}` : [])));
  const removals: MetadataRecord[] = [];
  for (const { tokenId, owner } of deleted.size === 0 ? [] : image.delegationTokens.values()) {
    yield;
    if (deleted.has(owner)) removals.push({ type: 'removeDelegationToken', tokenId });
  }
  return { records: [...accepted.flatMap(([, changes]) => changes), ...removals], response: { results } };
}

function deletesUser(image: MetadataImage, user: string, changes: readonly MetadataRecord[]): boolean {
  const stored = Object.values(scramNumbers).filter((mechanism) => image.scram.get(mechanism, user) !== undefined);
  return changes.length === stored.length && changes.every(({ type }) => type === 'removeUserScramCredential');
}

const twice = rejection(ErrorCode.DUPLICATE_RESOURCE, 'A credential cannot be altered twice in one request.');
const unknown = rejection(ErrorCode.RESOURCE_NOT_FOUND, 'The user has no credential for this mechanism.');

function check({ name, mechanism }: Deletion): MaybeRejection {
  if (name === '') return rejection(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'The user name must not be empty.');
  if (scramMechanisms[mechanism] !== undefined) return undefined;
  return rejection(ErrorCode.UNSUPPORTED_SASL_MECHANISM, `Unknown SCRAM mechanism ${mechanism}.`);
}

function checkUpsertion(upsertion: Upsertion): MaybeRejection {
  const { iterations, salt, saltedPassword, mechanism } = upsertion;
  const { min, max } = storedIterations;
  const failure = check(upsertion) ?? checkNameLength('user name', upsertion.name);
  if (failure !== undefined) return failure;
  if (iterations < min || iterations > max) {
    return rejection(ErrorCode.UNACCEPTABLE_CREDENTIAL, `Iterations must be between ${min} and ${max}.`);
  }
  const byteLength = scramMechanisms[mechanism] && scramHashes[scramMechanisms[mechanism]].byteLength;
  if (salt.length > 0 && saltedPassword.length === byteLength) return undefined;
  return rejection(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'The salt is empty or the salted password has the wrong length.');
}

function recordOf({ name, mechanism, salt, saltedPassword, iterations }: Upsertion): MetadataRecord {
  const hash = scramHashes[scramMechanisms[mechanism] ?? 'SCRAM-SHA-256'];
  return { type: 'userScramCredential', name, mechanism, ...credentialOf(hash, saltedPassword, { salt, iterations }) };
}
