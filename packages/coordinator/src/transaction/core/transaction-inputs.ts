/** The inputs of the transaction coordinator's state machine: requests and marker completions. */
import type { Millis, TopicPartition } from '@tidelog/base';
import type { ErrorCode } from '@tidelog/protocol';
import type { Requester } from '../../runtime/core/step-context.ts';
import type { Transaction, TransactionPartitions } from './transaction.ts';

/** Identifies the transactional producer that sent a request. */
export interface ProducerIdentity {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface InitInput {
  readonly type: 'init';
  readonly to: Requester;
  /** The sender, which is logged if the request aborts a transaction. */
  readonly client?: { readonly principal: string; readonly host: string; readonly clientId: string | null };
  readonly transactionalId: string;
  readonly timeoutMs: Millis;
  /** The producer's current ID, or -1 for a new producer. `producerEpoch` is then also -1. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * An unused producer ID. If the state machine needs one and this is undefined, it responds with `needsProducerId`,
   * and the caller resubmits the input with an ID.
   */
  readonly freshProducerId: number | undefined;
}

export interface AddPartitionsInput extends ProducerIdentity {
  readonly type: 'addPartitions';
  readonly to: Requester;
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[];
  /** If true, only checks that the partitions are in the transaction, without adding them. */
  readonly verifyOnly: boolean;
  /** The transaction version: 2 if the partition leader adds the partitions on behalf of the client (KIP-890). */
  readonly clientVersion: number;
}

export interface EndInput extends ProducerIdentity {
  readonly type: 'end';
  readonly to: Requester;
  readonly isCommit: boolean;
  /** True if ending the transaction bumps the producer epoch (KIP-890). The response contains the new epoch. */
  readonly bumpsEpoch: boolean;
  readonly freshProducerId: number | undefined;
}

export type TransactionInput =
  | InitInput
  | AddPartitionsInput
  | EndInput
  | {
      readonly type: 'markersWritten' | 'markerOutdated';
      readonly transactionalId: string;
      readonly ending: Transaction;
    }
  | { readonly type: 'describe'; readonly to: Requester; readonly transactionalId: string }
  | { readonly type: 'list'; readonly to: Requester }
  | ResolveInput
  | { readonly type: 'expire'; readonly to: Requester; readonly skippedMs: number };

/** Aborts the ongoing transactions that include a lost partition. The response has the states of `producerIds`. */
interface ResolveInput {
  readonly type: 'resolve';
  readonly to: Requester;
  readonly lostPartitions: readonly TopicPartition[];
  readonly producerIds: ReadonlySet<number>;
}

/** The result of InitProducerId or EndTxn: the producer ID and epoch that the client must use next. */
export interface ProducerResult {
  readonly errorCode: ErrorCode;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly needsProducerId?: true;
}

export interface ListedTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
}

/** A transaction in PrepareCommit or PrepareAbort, whose markers must be written to all of its partitions. */
export interface PreparedTransaction {
  readonly transactionalId: string;
  readonly ending: Transaction;
  readonly isCommit: boolean;
  readonly partitions: TransactionPartitions;
}
