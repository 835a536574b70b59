import { onlineManager, QueryClient } from '@tanstack/preact-query';
import { expect, onTestFinished, test } from 'vitest';
import { queryDefaults } from './query-defaults.ts';

test('a poll fails instead of pausing while the browser is offline', async () => {
  onlineManager.setOnline(false);
  onTestFinished(() => onlineManager.setOnline(true));
  const client = new QueryClient({ defaultOptions: { queries: queryDefaults } });
  const poll = client.fetchQuery({ queryKey: ['/cluster'], queryFn: () => Promise.reject(new Error('offline')) });
  expect(client.getQueryState(['/cluster'])?.fetchStatus).toBe('fetching');
  await expect(poll).rejects.toThrow('offline');
});
