import { api } from '../schema/api.ts';
import { array, int16, int32, int8, string, struct } from '../schema/field.ts';

const node = {
  name: string(),
  nodeType: int8(),
  sourceTopics: array(string()),
  sinkTopic: string({ nullable: true, default: null }),
  stores: array(string()),
  successors: array(string()),
};

export const topologyDescription = {
  subtopologies: array({
    subtopologyId: string(),
    nodes: array(node),
  }),
  globalStores: array({
    source: struct(node),
    processor: struct(node),
  }),
};

/** Sent by a streams group member to describe its topology when a heartbeat response requests it (KIP-1331). */
export const StreamsGroupTopologyDescriptionUpdate = api('StreamsGroupTopologyDescriptionUpdate', {
  key: 93,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    groupId: string(),
    memberId: string(),
    topologyEpoch: int32(),
    topologyDescription: struct(topologyDescription),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
  },
});
