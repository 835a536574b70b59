/** Where the cluster is for those who type commands. */
import type { ClusterView } from '@tidelog/operations/views';
import { useResource } from './use-resource.ts';

/** Where commands look when they are not told. */
const usualBootstrap = 'localhost:9092';

/** What a command needs to find this cluster; nothing where it looks there anyway. */
export function useBootstrapOption(): string {
  const { data } = useResource<ClusterView>('/cluster', { everyMs: false });
  const first = data?.brokers.find(({ state }) => state === 'up');
  const bootstrap = first === undefined ? usualBootstrap : `${first.host}:${first.port}`;
  return bootstrap === usualBootstrap ? '' : ` --bootstrap-server ${bootstrap}`;
}
