// The load of TrafficFigures.cs: Apache Kafka's idempotent producer sends compressed JSON, and two groups read it.
// One process serves all clusters, so that each gets equally warm clients. It answers each line of its input:
//   SECONDS TOPIC CODEC PARTITIONS BATCHES RECORDS PROPERTIES
//     sends bursts of RECORDS in BATCHES partitions, and prints the number of records that both groups have read
//     CODEC/FORMAT, such as lz4/avro, sends the same orders with a schema id, in json, avro or protobuf
//   close
//     closes all clients, and prints 0
import java.io.ByteArrayOutputStream;
import java.io.FileReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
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
    private final byte[][] values;
    private final String topic;
    private final int partitions;
    private final int batches;
    private final int records;
    private volatile boolean isClosed;
    private long sent;

    private Traffic(String[] words) throws Exception {
        topic = words[0];
        String[] codec = words[1].split("/");
        values = codec.length == 1 ? VALUES
            : Arrays.stream(VALUES).map(order -> withSchema(order, codec[1])).toArray(byte[][]::new);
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
        options.putAll(Map.of("compression.type", codec[0], "linger.ms", 1000, "batch.size", 65536));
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
                byte[] value = values[(int) (sent++ % values.length)];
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

    // Encodes an order by order.json, order.avsc or order.proto, which have the ids 1, 2 and 3.
    private static byte[] withSchema(byte[] order, String format) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {0, 0, 0, 0, (byte) (1 + List.of("json", "avro", "protobuf").indexOf(format))});
        List<String> fields = Pattern.compile(":(\"[^\"]*|\\d+)").matcher(new String(order)).results()
            .map(found -> found.group(1)).toList();
        List<String> head = fields.subList(0, 3), lines = fields.subList(3, fields.size());
        if (format.equals("json")) {
            out.writeBytes(order);
        } else if (format.equals("avro")) {
            out.writeBytes(encode(head, false));
            varint(out, 2 * (lines.size() / 4));
            out.writeBytes(encode(lines, false));
            out.write(0);
        } else {
            out.write(0); // the first message
            out.writeBytes(encode(head, true));
            for (int i = 0; i < lines.size(); i += 4) {
                byte[] line = encode(lines.subList(i, i + 4), true);
                out.writeBytes(new byte[] {4 << 3 | 2, (byte) line.length});
                out.writeBytes(line);
            }
        }

        return out.toByteArray();
    }

    // A text begins with a quote. Avro doubles a length, and both languages double a number.
    private static byte[] encode(List<String> fields, boolean isProtobuf) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < fields.size(); i++) {
            String field = fields.get(i);
            boolean isText = field.startsWith("\"");
            if (isProtobuf) {
                out.write((i + 1) << 3 | (isText ? 2 : 0));
            }

            varint(out, isText ? (field.length() - 1) * (isProtobuf ? 1 : 2) : 2 * Integer.parseInt(field));
            out.writeBytes(isText ? field.substring(1).getBytes() : new byte[0]);
        }

        return out.toByteArray();
    }

    private static void varint(ByteArrayOutputStream out, int value) {
        for (; value >= 0x80; value >>= 7) {
            out.write(value | 0x80);
        }

        out.write(value);
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
