import { expect, test } from 'vitest';
import { compatibilityPage } from './compatibility.ts';

test('docs/start/compatibility.md matches the APIs that the listeners advertise', async () => {
  const page = await compatibilityPage();
  await expect(page, 'Run "npm run generate"').toMatchFileSnapshot('../../../../docs/start/compatibility.md');
});
