import java.util.*;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.*;

/**
 * Runs a Kafka Connect worker with a source connector that writes 0, 1, 2, ... to each partition of the topic
 * `numbers`. A restarted task resumes from the source offsets that Connect stores. Usage: Numbers WORKER_PROPERTIES
 */
public class Numbers extends SourceConnector {
    private int partitions;

    public static void main(String[] args) {
        ConnectDistributed.main(args);
    }

    public void start(Map<String, String> settings) { partitions = Integer.parseInt(settings.get("partitions")); }
    public void stop() {}
    public String version() { return "1"; }
    public ConfigDef config() { return new ConfigDef(); }
    public Class<? extends Task> taskClass() { return Counter.class; }
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> settings) { return ExactlyOnceSupport.SUPPORTED; }

    public List<Map<String, String>> taskConfigs(int tasks) {
        return IntStream.range(0, tasks)
            .mapToObj(task -> Map.of("first", "" + task, "step", "" + tasks, "end", "" + partitions))
            .toList();
    }

    public static class Counter extends SourceTask {
        /** The next number to write, by partition. */
        private final Map<Integer, Long> next = new HashMap<>();

        public void stop() {}
        public String version() { return "1"; }

        public void start(Map<String, String> settings) {
            int step = Integer.parseInt(settings.get("step")), end = Integer.parseInt(settings.get("end"));
            for (int partition = Integer.parseInt(settings.get("first")); partition < end; partition += step) {
                var offset = context.offsetStorageReader().offset(Map.of("partition", partition));
                next.put(partition, offset == null ? 0 : (Long) offset.get("last") + 1);
            }
        }

        public List<SourceRecord> poll() throws InterruptedException {
            Thread.sleep(50);
            var records = new ArrayList<SourceRecord>();
            for (int partition : next.keySet()) {
                for (int i = 0; i < 5; i++) {
                    long number = next.put(partition, next.get(partition) + 1);
                    records.add(new SourceRecord(Map.of("partition", partition), Map.of("last", number),
                        "numbers", partition, Schema.INT64_SCHEMA, number));
                }
            }
            return records;
        }
    }
}
