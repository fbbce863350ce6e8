// The load of TrafficFigures.cs: Apache Kafka's idempotent producer sends compressed JSON, and two groups read it.
// One process serves all clusters, so that each gets equally warm clients. It answers each line of its input:
//   SECONDS TOPIC CODEC PARTITIONS BATCHES RECORDS PROPERTIES
//     sends bursts of RECORDS in BATCHES partitions, and prints the number of records that both groups have read
//   close
//     closes all clients, and prints 0
import java.io.FileReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

public class Traffic {
    private static final int GROUPS = 2;
    private static final int RECORD_BYTES = 470;
    private static final Random RANDOM = new Random(7);
    private static final byte[][] VALUES = new byte[10_000][];

    private final AtomicLong read = new AtomicLong();
    private final List<Thread> consumers = new ArrayList<>();
    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;
    private final int partitions;
    private final int batches;
    private final int records;
    private volatile boolean isClosed;
    private long sent;

    private Traffic(String[] words) throws Exception {
        topic = words[0];
        partitions = Integer.parseInt(words[2]);
        batches = Integer.parseInt(words[3]);
        records = Integer.parseInt(words[4]);
        Properties options = new Properties();
        try (FileReader file = new FileReader(words[5])) {
            options.load(file);
        }

        try (Admin admin = Admin.create(options)) {
            short replicas = (short) admin.describeCluster().nodes().get().size();
            admin.createTopics(List.of(new NewTopic(topic, partitions, replicas))).all().get();
        }

        for (int group = 0; group < GROUPS; group++) {
            Properties own = (Properties) options.clone();
            own.putAll(Map.of("group.id", topic + "-" + group, "auto.offset.reset", "earliest"));
            consumers.add(new Thread(() -> consume(own)));
        }

        consumers.forEach(Thread::start);

        // Only the flush ends a batch, so a slow and a fast broker get the same batches.
        options.putAll(Map.of("compression.type", words[1], "linger.ms", 1000, "batch.size", 65536));
        producer = new KafkaProducer<>(options, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        Arrays.setAll(VALUES, i -> order());
        Map<String, Traffic> loads = new HashMap<>();
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            String[] line = input.nextLine().split(" ", 2);
            if (line[0].equals("close")) {
                for (Traffic load : loads.values()) {
                    load.close();
                }

                loads.clear();
                System.out.println(0);
                continue;
            }

            if (!loads.containsKey(line[1])) {
                loads.put(line[1], new Traffic(line[1].split(" ", 6)));
            }

            System.out.println(loads.get(line[1]).send(Integer.parseInt(line[0])));
        }

        Runtime.getRuntime().halt(0);
    }

    private long send(int seconds) throws InterruptedException {
        long before = sent;
        for (long end = System.nanoTime() + seconds * 1_000_000_000L; System.nanoTime() < end; ) {
            int first = RANDOM.nextInt(partitions);
            for (int i = 0; i < records; i++) {
                byte[] value = VALUES[(int) (sent++ % VALUES.length)];
                producer.send(new ProducerRecord<>(topic, (first + i % batches) % partitions, null, value),
                    (where, error) -> Optional.ofNullable(error).ifPresent(Traffic::fail));
            }

            producer.flush();
        }

        while (read.get() < GROUPS * sent) {
            Thread.sleep(10);
        }

        return sent - before;
    }

    private void consume(Properties options) {
        try (var consumer = new KafkaConsumer<>(options, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!isClosed) {
                read.addAndGet(consumer.poll(Duration.ofMillis(200)).count());
            }
        }
    }

    private void close() throws InterruptedException {
        isClosed = true;
        producer.close();
        for (Thread consumer : consumers) {
            consumer.join();
        }
    }

    private static byte[] order() {
        StringBuilder json = new StringBuilder(String.format(
            "{\"id\":\"%s\",\"customer\":%d,\"status\":\"created\",\"lines\":[",
            new UUID(RANDOM.nextLong(), RANDOM.nextLong()), RANDOM.nextInt(1_000_000)));
        while (json.length() < RECORD_BYTES - 40) {
            json.append(String.format(
                "{\"article\":\"item-%05d\",\"quantity\":%d,\"price_in_cents\":%d,\"currency\":\"EUR\"},",
                RANDOM.nextInt(100_000), 1 + RANDOM.nextInt(9), RANDOM.nextInt(10_000)));
        }

        return (json.substring(0, json.length() - 1) + "]}").getBytes();
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
