/**
 * The subscription and assignment messages of the classic consumer protocol. Each is prefixed with an int16 version.
 * The group coordinator normally passes them between consumers as opaque bytes. It decodes them only to check whether a
 * group still subscribes to a topic, and to convert a classic group to the `consumer` protocol.
 */
import { topicNamePartitions } from '../common-structs.ts';
import { array, bytes, int32, string } from '../schema/field.ts';
import { data } from '../schema/message.ts';

/** The subscription that a member of a classic consumer group sends in JoinGroup. */
export const ConsumerProtocolSubscription = data('ConsumerProtocolSubscription', {
  versions: [0, 3],
  fields: {
    topics: array(string()),
    userData: bytes({ nullable: true, default: null }),
    ownedPartitions: array(topicNamePartitions, { since: 1, ignorable: true }),
    generationId: int32({ since: 2, default: -1, ignorable: true }),
    rackId: string({ since: 3, nullable: true, default: null, ignorable: true }),
  },
});

/** The assignment that the leader of a classic consumer group sends to a member through SyncGroup. */
export const ConsumerProtocolAssignment = data('ConsumerProtocolAssignment', {
  versions: [0, 3],
  fields: {
    assignedPartitions: array(topicNamePartitions),
    userData: bytes({ nullable: true, default: null }),
  },
});
