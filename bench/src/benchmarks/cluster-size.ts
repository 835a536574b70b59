/** Shows how the cost of each broker grows with the size of the cluster. All nodes run in the simulator. */
import type { Costs } from '@tidelog/simulation';
import type { Benchmark } from '../support/benchmark.ts';
import { ChildProgram } from '../support/child-program.ts';
import type { Measurement } from '../support/measurement.ts';

const sizes = [3, 10, 30, 100];

export const clusterSize: Benchmark = {
  name: 'cluster-size',
  description: 'requests, bytes and CPU time per broker for 3, 10, 30 and 100 simulated brokers',
  rounds: 1,
  async run({ scaled, note }) {
    using simulator = new ChildProgram('simulated-cluster.ts');
    // Otherwise, the smallest cluster would pay for compiling the code.
    await simulator.run({ brokers: 10 });
    const measurements: Measurement[] = [];
    for (const brokers of new Set(sizes.map((size) => Math.max(3, scaled(size))))) {
      note(`${brokers} brokers`);
      const phases = await simulator.run<Record<string, Costs>>({ brokers });
      for (const [phase, { requests, bytes, cpuMs }] of Object.entries(phases)) {
        const name = `${brokers} brokers, ${phase}`;
        measurements.push(
          { name: `${name}: requests per broker`, unit: 'requests', values: [requests / brokers] },
          { name: `${name}: traffic per broker`, unit: 'kB', values: [bytes / 1000 / brokers] },
          { name: `${name}: CPU per broker`, unit: 'ms', values: [cpuMs / brokers] },
        );
      }
    }
    return measurements;
  },
};
