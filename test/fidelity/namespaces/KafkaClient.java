import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.*;

/** Runs one request of kafka.py per line, and replies with "ok VALUES" or "ERR TEXT". */
public class KafkaClient {
  static final String TOPIC = "book";
  static final String WARM_UP = "warm-up";
  static final Map<List<String>, Producer<String, String>> producers = new HashMap<>();
  static String brokers;

  static Map<String, String> parse(List<String> settings) {
    Map<String, String> parsed = new HashMap<>();
    for (String setting : settings) parsed.put(setting.split("=")[0], setting.split("=")[1]);
    return parsed;
  }

  static Map<String, Object> clientConfig(List<String> settings) {
    Map<String, Object> config = new HashMap<>(parse(settings));
    config.put("bootstrap.servers", brokers);
    return config;
  }

  /** Creates the topic, led by the first broker, once every broker has registered. */
  static void create(List<String> settings) throws Exception {
    try (Admin admin = Admin.create(clientConfig(List.of("default.api.timeout.ms=180000")))) {
      List<Integer> replicas = new ArrayList<>();
      for (int id = 1; id <= brokers.split(",").length; id++) replicas.add(id);
      while (admin.describeCluster().nodes().get().size() < replicas.size()) Thread.sleep(200);
      NewTopic topic = new NewTopic(TOPIC, Map.of(0, replicas)).configs(parse(settings));
      admin.createTopics(List.of(topic, new NewTopic(WARM_UP, Map.of(0, replicas)))).all().get();
    }
    // This is acknowledged once every follower is fetching.
    try (var producer = new KafkaProducer<>(clientConfig(List.of()), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(WARM_UP, "")).get();
    }
  }

  /** Connects a producer, as an application would have done long before a fault. */
  static void connect(List<String> settings) throws Exception {
    var producer = new KafkaProducer<>(clientConfig(settings), new StringSerializer(), new StringSerializer());
    producer.partitionsFor(TOPIC);
    producer.send(new ProducerRecord<>(WARM_UP, "")).get();
    producers.put(settings, producer);
  }

  /** A new consumer reads from the beginning to the high watermark. */
  static List<String> read(String key, List<String> settings) {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    var consumer = new KafkaConsumer<>(clientConfig(settings), new StringDeserializer(), new StringDeserializer());
    try {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      consumer.seek(partition, 0);
      List<String> values = new ArrayList<>();
      while (consumer.position(partition) < end)
        for (var record : consumer.poll(Duration.ofMillis(100)))
          if (record.key().equals(key)) values.add(record.value());
      return values;
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  static List<String> run(List<String> words) throws Exception {
    List<String> rest = words.subList(1, words.size());
    switch (words.get(0)) {
      case "format" -> {
        String[] arguments = {"format", "--cluster-id", rest.get(0), "--config", rest.get(1)};
        kafka.tools.StorageTool.execute(arguments, System.err);
      }
      case "create" -> create(rest);
      case "connect" -> connect(rest);
      case "append" -> {
        var record = new ProducerRecord<>(TOPIC, rest.get(0), rest.get(1));
        producers.get(rest.subList(2, rest.size())).send(record).get();
      }
      case "read" -> {
        return read(rest.get(0), rest.subList(1, rest.size()));
      }
      default -> throw new IllegalArgumentException(words.get(0));
    }
    return List.of();
  }

  /** Names a protocol error by its code, and any other exception by its class. */
  static String describe(Throwable exception) {
    Errors error = Errors.forException(exception);
    boolean isProtocolError = error.message().equals(exception.getMessage());
    return (isProtocolError ? error.name() : exception.getClass().getSimpleName()) + ": " + exception.getMessage();
  }

  public static void main(String[] arguments) throws IOException {
    brokers = arguments[0];
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null;) {
      try {
        System.out.println("ok " + String.join(" ", run(List.of(line.split(" ")))));
      } catch (Exception exception) {
        Throwable cause = exception instanceof ExecutionException ? exception.getCause() : exception;
        System.out.println("ERR " + describe(cause).replace('\n', ' '));
      }
    }
    System.exit(0);
  }
}
