/** The timestamp with which a ListOffsets request selects the end of a partition. */
export const latest = -1;

/** The timestamp with which a ListOffsets request selects the start of a partition. */
export const earliest = -2;
