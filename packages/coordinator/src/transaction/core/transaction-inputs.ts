/** What a shard of transactions is told: requests, and that markers were written. */
import type { Millis } from '@tidelog/core';
import type { ErrorCode } from '@tidelog/protocol';
import type { Requester } from '../../runtime/core/turn.ts';
import type { Transaction, TransactionPartitions } from './transaction.ts';

/** Who asks: a producer by its transactional id. */
export interface ProducerIdentity {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface InitInput {
  readonly type: 'init';
  readonly to: Requester;
  readonly transactionalId: string;
  readonly timeoutMs: Millis;
  /** -1 and -1 for a producer that begins. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Taken when a new id is needed; without it the answer is `needsProducerId`, and the input comes again with one. */
  readonly freshProducerId: number | undefined;
}

export interface AddPartitionsInput extends ProducerIdentity {
  readonly type: 'addPartitions';
  readonly to: Requester;
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[];
  /** Only says whether they are in the transaction. */
  readonly verifyOnly: boolean;
  /** 2 when the leader of the partitions asks, and not the client (KIP-890). */
  readonly clientVersion: number;
}

export interface EndInput extends ProducerIdentity {
  readonly type: 'end';
  readonly to: Requester;
  readonly isCommit: boolean;
  /** The client goes on with the next epoch, which the answer tells it. */
  readonly bumpsEpoch: boolean;
  readonly freshProducerId: number | undefined;
}

export type TransactionInput =
  | InitInput
  | AddPartitionsInput
  | EndInput
  | { readonly type: 'markersWritten'; readonly transactionalId: string; readonly ending: Transaction }
  | { readonly type: 'describe'; readonly to: Requester; readonly transactionalId: string }
  | { readonly type: 'list'; readonly to: Requester };

/** The answer to `init` and `end`: the producer id and epoch to go on with. */
export interface ProducerAnswer {
  readonly errorCode: ErrorCode;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly needsProducerId?: true;
}

export interface ListedTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
}

/** Markers to write into every partition of a transaction that is decided. */
export interface Ending {
  readonly transactionalId: string;
  readonly ending: Transaction;
  readonly isCommit: boolean;
  readonly partitions: TransactionPartitions;
}
