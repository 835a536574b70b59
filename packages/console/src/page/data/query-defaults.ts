/** The options of every query to the admin API. */
export const queryDefaults = {
  // The API's errors explain what the user should do, and a retry would only delay showing them.
  retry: false,
  staleTime: 1000,
  // By default, an offline browser pauses polling without an error, so the last response would look current.
  networkMode: 'always',
} as const;
