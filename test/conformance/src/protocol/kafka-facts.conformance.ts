/**
 * Derives the files of facts about Apache Kafka from its release jars. The unit tests compare Tidelog's messages and
 * settings with those files, so they need no Java. Vitest's `--update` writes the files.
 */
import { join } from 'node:path';
import { kafkaVersion, repositoryRoot, toolPath } from '@tidelog/harness';
import { factsOf, type ReferenceMessage } from '@tidelog/protocol/testing';
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

/** Maps the name of a table to its entries, by name. */
type Tables = Record<string, Record<string, object>>;

const command = 'npx vitest run kafka-facts --update';

test("the files of Kafka facts match Kafka's release jars", requireTools('kafka'), async () => {
  const args = ['-cp', toolPath('kafka'), join(import.meta.dirname, '../programs/KafkaDefinitions.java')];
  const output = await runProgram({ program: 'java', args });
  const kafka = JSON.parse(output) as { messages: ReferenceMessage[]; settings: Tables };
  const current = kafka.messages.filter(({ validVersions }) => validVersions !== 'none');
  const messages = Object.fromEntries(current.map((message) => [message.name, factsOf(message)]));

  for (const [name, tables] of Object.entries({ protocol: { messages }, config: kafka.settings })) {
    const path = `packages/${name}/src/testdata/kafka-facts.json`;
    await expect(format(tables), `To regenerate ${path}, run "${command}"`).toMatchFileSnapshot(
      join(repositoryRoot, path),
    );
  }
});

/** Returns JSON with one line per entry, so that a diff lists the messages and settings that a release changed. */
function format(tables: Tables): string {
  const parts = Object.entries(tables).map(([table, entries]) => {
    const lines = Object.entries(entries).map(([name, facts]) => `    "${name}": ${JSON.stringify(facts)}`);
    return `  "${table}": {\n${lines.join(',\n')}\n  }`;
  });
  const note = `Generated from Apache Kafka ${kafkaVersion} by '${command}'. Do not edit.`;
  return `{\n  "note": "${note}",\n${parts.join(',\n')}\n}\n`;
}
