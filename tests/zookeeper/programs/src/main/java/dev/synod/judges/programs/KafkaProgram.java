package dev.synod.judges.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Runs a broker of Kafka whose {@code zookeeper.connect} names the members, and uses it while leaders of the
 * members are killed: topics are created, written, read and deleted.
 */
final class KafkaProgram {
    private static final String ADDRESS = "127.0.0.1:9092";
    private static final int RECORDS = 1_000;
    private static final int PARTITIONS = 3;

    private final Members members = Members.ofEnvironment();
    private final Report report = new Report();
    private final Path folder;

    private KafkaProgram(Path folder) {
        this.folder = folder;
    }

    /** @param arguments a folder for the data of the broker, and how often to kill the leader */
    public static void main(String[] arguments) throws Exception {
        new KafkaProgram(Path.of(arguments[0])).run(Integer.parseInt(arguments[1]));
    }

    private void run(int kills) throws Exception {
        Process broker = start();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", ADDRESS));
                ZooKeeper zooKeeper = new ZooKeeper(members.connectionString() + "/kafka", 30_000, e -> {})) {
            use(admin, "orders-0");
            long registered = registration(zooKeeper);
            for (int kill = 1; kill <= kills; kill++) {
                int port = members.killLeader();
                long start = System.nanoTime();
                use(admin, "orders-" + kill);
                report.note("used " + millis(start) + " ms after the leader on port " + port + " was killed");
            }
            report.check(registration(zooKeeper) == registered,
                    "the broker kept its session and its epoch " + registered);
            report.check(read("orders-0").size() == RECORDS, "the first records can still be read");

            admin.deleteTopics(List.of("orders-0")).all().get(1, TimeUnit.MINUTES);
            Members.await("the topic to be deleted", () -> !topics(admin).contains("orders-0"));
            report.check(true, "a topic was deleted");

            broker.destroy();
            broker.waitFor();
            broker = start();
            use(admin, "after-restart");
            long next = registration(zooKeeper);
            report.check(next > registered, "a restarted broker has a higher epoch: " + next);
        } finally {
            broker.destroy();
            broker.waitFor();
        }
        report.end();
    }

    private Process start() throws IOException {
        Path settings = folder.resolve("server.properties");
        Files.writeString(settings, """
                broker.id=0
                listeners=PLAINTEXT://%s
                log.dirs=%s
                zookeeper.connect=%s/kafka
                auto.create.topics.enable=false
                group.initial.rebalance.delay.ms=0
                offsets.topic.num.partitions=%d
                offsets.topic.replication.factor=1
                """.formatted(ADDRESS, folder.resolve("data"), members.connectionString(), PARTITIONS));
        Path logging = folder.resolve("log4j.properties");
        Files.writeString(logging, """
                log4j.rootLogger=INFO, out
                log4j.appender.out=org.apache.log4j.ConsoleAppender
                log4j.appender.out.layout=org.apache.log4j.PatternLayout
                log4j.appender.out.layout.ConversionPattern=%d %p %m (%c)%n
                """);
        return new ProcessBuilder(ProcessHandle.current().info().command().orElse("java"), "-Xmx512m",
                "-XX:+UseSerialGC", "-Dlog4j.configuration=file:" + logging, "-cp",
                System.getProperty("java.class.path"), "kafka.Kafka", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("kafka.log").toFile()))
                .start();
    }

    /** Creates a topic, writes records, and reads them. */
    private void use(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all()
                .get(1, TimeUnit.MINUTES);
        List<String> written = IntStream.range(0, RECORDS).mapToObj(i -> topic + " " + i).toList();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", ADDRESS, "acks", "all"), new StringSerializer(),
                new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (String record : written) {
                sent.add(producer.send(new ProducerRecord<>(topic, record, record)));
            }
            for (Future<?> each : sent) {
                each.get(1, TimeUnit.MINUTES);
            }
        }
        report.check(read(topic).equals(new TreeSet<>(written)), RECORDS + " records in topic " + topic);
    }

    private static TreeSet<String> read(String topic) {
        TreeSet<String> found = new TreeSet<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", ADDRESS, "group.id", "readers-" + System.nanoTime(),
                        "auto.offset.reset", "earliest"),
                new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (found.size() < RECORDS && System.nanoTime() - end < 0) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    found.add(record.value());
                }
            }
        }
        return found;
    }

    private static List<String> topics(Admin admin) {
        try {
            return List.copyOf(admin.listTopics().names().get(1, TimeUnit.MINUTES));
        } catch (InterruptedException | ExecutionException | java.util.concurrent.TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The zxid with which the broker has registered. Kafka uses it as the epoch of the broker. */
    private static long registration(ZooKeeper zooKeeper) throws Exception {
        Stat stat = zooKeeper.exists("/brokers/ids/0", false);
        return stat == null ? -1 : stat.getCzxid();
    }

    private static long millis(long since) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    }
}
