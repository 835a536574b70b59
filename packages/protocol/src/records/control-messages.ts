/**
 * Decodes the values of KRaft control records: leader changes, snapshot headers and footers, kraft.version and voter
 * sets (KIP-595, KIP-630, KIP-853). The first field of each message is the version in which it is encoded.
 */
import { Chunks } from '@tidelog/base';
import {
  KRaftVersionRecord,
  LeaderChangeMessage,
  SnapshotFooterRecord,
  SnapshotHeaderRecord,
  VotersRecord,
} from '../data/control-records.ts';
import { ErrorCode, ProtocolError } from '../errors.ts';
import type { Message, ValueOf } from '../schema/message.ts';

export const quorumMessages = {
  LEADER_CHANGE: LeaderChangeMessage,
  SNAPSHOT_HEADER: SnapshotHeaderRecord,
  SNAPSHOT_FOOTER: SnapshotFooterRecord,
  KRAFT_VERSION: KRaftVersionRecord,
  KRAFT_VOTERS: VotersRecord,
} as const;

export type QuorumRecordName = keyof typeof quorumMessages;
export type QuorumMessage<Name extends QuorumRecordName> = ValueOf<(typeof quorumMessages)[Name]>;

/** Decodes the value of a control record. A newer version is decoded with the latest known schema. */
export function readControlMessage<Name extends QuorumRecordName>(
  type: Name,
  value: Buffer | null,
): QuorumMessage<Name> {
  if (value === null || value.length < 2) {
    throw new ProtocolError(ErrorCode.INVALID_RECORD, `the value of a ${type} control record is missing or too short`);
  }
  const codec = quorumMessages[type] as Message<QuorumMessage<Name>>;
  return codec.decode(Chunks.of(value), Math.min(value.readInt16BE(0), codec.versions.max));
}
