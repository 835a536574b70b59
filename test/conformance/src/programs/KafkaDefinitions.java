import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipFile;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints the message definitions and the settings of the Kafka jars on the class path as JSON, sorted by name. */
public class KafkaDefinitions {
  private static final ObjectMapper json = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);

  public static void main(String[] args) throws IOException {
    var broker = settings(AbstractKafkaConfig.CONFIG_DEF);
    broker.putAll(settings(QuotaConfig.brokerQuotaConfigs()));
    var updateModes = DynamicBrokerConfig.dynamicConfigUpdateModes();
    broker.forEach((name, facts) -> facts.put("update", updateModes.getOrDefault(name, "read-only")));

    var topic = settings(LogConfig.configDefCopy());
    topic.forEach((name, facts) -> {
      var synonyms = ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(name, List.of());
      facts.put("synonyms", synonyms.stream().map(ConfigSynonym::name).toList());
    });

    var tables = Map.of(
        "broker", broker,
        "topic", topic,
        "group", settings(GroupConfig.CONFIG_DEF),
        "clientMetrics", settings(ClientMetricsConfigs.configDef()));
    json.writeValue(System.out, Map.of("messages", messages().values(), "settings", new TreeMap<>(tables)));
  }

  private static Map<String, Map<String, Object>> settings(ConfigDef definition) {
    var settings = new TreeMap<String, Map<String, Object>>();
    for (var key : definition.configKeys().values()) {
      var facts = new LinkedHashMap<String, Object>();
      facts.put("type", key.type.name().toLowerCase(Locale.ROOT));
      if (key.hasDefault()) facts.put("default", ConfigDef.convertToString(key.defaultValue, key.type));
      if (key.internalConfig) facts.put("internal", true);
      settings.put(key.name, facts);
    }
    return settings;
  }

  /** Omits the metadata records in common/metadata, because Tidelog encodes those with protobuf. */
  private static Map<String, JsonNode> messages() throws IOException {
    var messages = new TreeMap<String, JsonNode>();
    for (var path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      try (var jar = new ZipFile(path)) {
        for (var entry : Collections.list(jar.entries())) {
          if (!entry.getName().matches("(common/)?message/\\w+\\.json")) continue;
          var message = json.readTree(jar.getInputStream(entry));
          messages.put(message.get("name").asText(), message);
        }
      }
    }
    return messages;
  }
}
