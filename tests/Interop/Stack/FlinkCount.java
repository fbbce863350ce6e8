import java.util.*;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.*;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.*;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.jobgraph.*;
import org.apache.flink.runtime.minicluster.*;
import org.apache.flink.runtime.state.*;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Writes "NUMBER COUNT" for each number. Runs the commands of its standard input, and prints the path of each result.
 * Arguments: BOOTSTRAP FOLDER SINK [SAVEPOINT ALLOW_NON_RESTORED_STATE]
 */
public final class FlinkCount implements MapFunction<String, String>, CheckpointedFunction {
    private transient ListState<Long> saved;
    private long count;

    public static void main(String[] args) throws Exception {
        var settings = new Configuration();
        settings.setString("rest.bind-address", "127.0.0.1");
        settings.setString("execution.checkpointing.interval", "3s");
        settings.setString("restart-strategy.type", "exponential-delay");
        settings.setString("restart-strategy.exponential-delay.max-backoff", "5s");
        JobGraph job = describe(settings, args[0], args[2]);
        if (args.length > 3) {
            job.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(args[3], Boolean.parseBoolean(args[4])));
        }

        var format = SavepointFormatType.CANONICAL;
        try (var cluster = new MiniCluster(
            new MiniClusterConfiguration.Builder().setConfiguration(settings).withRandomPorts().build())) {
            cluster.start();
            cluster.submitJob(job).get();
            for (var commands = new Scanner(System.in); commands.hasNext();) {
                System.out.println((switch (commands.next()) {
                    case "checkpoint" -> cluster.triggerCheckpoint(job.getJobID());
                    case "savepoint" -> cluster.triggerSavepoint(job.getJobID(), args[1], false, format);
                    default -> cluster.stopWithSavepoint(job.getJobID(), args[1], false, format);
                }).get());
            }
        }
    }

    private static JobGraph describe(Configuration settings, String bootstrap, String sinkName) {
        var source = KafkaSource.<String>builder().setBootstrapServers(bootstrap).setGroupId("flink")
            .setTopics("numbers").setValueOnlyDeserializer(new SimpleStringSchema());
        var records = KafkaRecordSerializationSchema.<String>builder().setTopic("flink")
            .setValueSerializationSchema(new SimpleStringSchema());
        var sink = KafkaSink.<String>builder().setBootstrapServers(bootstrap).setRecordSerializer(records.build())
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE).setTransactionalIdPrefix(sinkName)
            .setProperty("transaction.timeout.ms", "600000");
        var flow = new StreamExecutionEnvironment(settings).setParallelism(1);
        flow.fromSource(source.build(), WatermarkStrategy.noWatermarks(), "numbers").uid("numbers")
            .map(new FlinkCount()).uid("count")
            .sinkTo(sink.build()).uid(sinkName);
        return flow.getStreamGraph().getJobGraph();
    }

    @Override
    public String map(String number) {
        return number + " " + ++count;
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        saved.update(List.of(count));
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        saved = context.getOperatorStateStore().getListState(new ListStateDescriptor<>("count", Long.class));
        saved.get().forEach(value -> count = value);
    }
}
