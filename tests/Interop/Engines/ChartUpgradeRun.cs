using Confluent.Kafka;

namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>Upgrades an installation of the previous chart under a client, then loses and restores all its volumes.
/// </summary>
internal static class ChartUpgradeRun
{
    private const string Functions = """
        identity() {
          k get secret/kafka service/kafka pvc/data-kafka-{0,1,2} -o 'jsonpath={..uid}{..data}'
          k exec kafka-1 -- bash -c 'echo $ADDRESS; grep cluster.id $KAFKA_LOG_DIRS/meta.properties'
        }
        backup() {
          k create job $1 --from cronjob/kafka-backup
          k wait job/$1 --for condition=$2 --timeout 5m
        }
        records() { ks consume $1 --from-beginning --until-end | wc -l; }
        provisioning() { k logs deployment/kafka-provision; }
        provisioned() { k wait deployment/kafka-provision --for condition=Available=$1 --timeout 5m; }
        as_shop() {
          k exec -i kafka-1 -- bash -ec '
            printf "%s\n" security.protocol=SASL_PLAINTEXT sasl.{mechanism=SCRAM-SHA-256,username=shop} \
              sasl.password=shop-secret >/tmp/shop
            KRAFTSHARP_COMMAND_CONFIG=/tmp/shop kraftsharp "$@"' - "$@"
        }
        """;

    private const string Store = """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: store}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """;

    private const string OldValues = """
        auth: {secret: auth}
        storage: {size: 1024Mi}
        resources: {requests: {cpu: 100m}}
        config: {log.retention.check.interval.ms: 1000, log.initial.task.delay.ms: 1000}
        provisioning: {topics: [{name: orders, partitions: 1}]}
        backup:
          secret: store
          schedule: "@yearly"
          volumes: [{name: store, persistentVolumeClaim: {claimName: store}}]
          volumeMounts: [{name: store, mountPath: /store}]
        """;

    private const string NewValues = """
        rack: {names: [zone-a, zone-b]}
        provisioning:
          topics:
            - {name: orders, partitions: 2, configs: {retention.ms: 864000000}}
            - {name: clicks, configs: {retention.ms: 120000}}
          users: [{name: shop, secret: auth, key: shop}]
          acls: [{principal: "User:shop", topic: orders, producer: true}]
        """;

    private const string WrongValues = """
        provisioning:
          topics: [{name: orders, partitions: 4, configs: {retention.ms: 1}}]
          users: [{name: shop, secret: auth, key: shop}, {name: intern, secret: missing}]
          acls: [{principal: "User:intern", topic: orders, producer: true}]
        """;

    public static async Task RunAsync(string context, string image, string oldImage)
    {
        using EngineShell shell = await ChartShell.OpenAsync(context, image, oldImage, "kafka", Functions);
        await InstallPreviousAsync(shell);
        await using (CountedWrites writes = new(new ClientConfig
        {
            BootstrapServers = await shell.RunAsync("h=$(host); printf %s $h:30090,$h:30091,$h:30092"),
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.Plain,
            SaslUsername = "admin",
            SaslPassword = shell.Name,
        }))
        {
            await UpgradeAsync(shell, writes);
        }

        await RestoreAsync(shell);
        await shell.StepAsync("with a pod down, one pod can be stopped by hand, and all by scaling", """
            k exec kafka-0 -- bash -c 'chmod 0 $KAFKA_LOG_DIRS/meta.properties; kill 1' || true
            soon 'k logs kafka-0 | has "runs as user 1000"'
            uid() { k get pod kafka-2 -o 'jsonpath={.metadata.uid}'; }
            before=$(uid); k delete pod kafka-2 --wait=false; soon 'k logs kafka-2 | has "need node 0 to be up"'
            k exec kafka-2 -- kill 1 || true # the pod can end before this command does
            soon '[ "$(uid)" != $before ] && k wait pod/kafka-2 --for condition=Ready'
            k scale statefulset kafka --replicas 0
            soon '[ -z "$(k get pods -l strimzi.io/cluster -o name)" ]'
            k delete namespace $name --timeout 5m
            """);
    }

    private static async Task InstallPreviousAsync(EngineShell shell)
    {
        await File.WriteAllTextAsync($"{shell.Work}/store.yaml", Store);
        await File.WriteAllTextAsync($"{shell.Work}/old.yaml", OldValues);
        await shell.StepAsync("the chart of the previous release, named kafka, with a backup", $$"""
            git archive {{EngineShell.Release}} packaging/helm | tar -xC "$work"
            k create -f "$work/store.yaml"; k create secret generic store --from-literal=BACKUP_URL=/store/prod
            k create secret generic auth --from-literal={node,admin}-password=$name --from-literal=shop=shop-secret
            machine=$(k get nodes -o 'jsonpath={.items[0].status.addresses[?(@.type=="InternalIP")].address}')
            h install kafka "$work/packaging/helm/kraftsharp" -f "$work/old.yaml" --wait --wait-for-jobs --timeout 10m \
              --set-string "image.repository=${old_image%:*},image.tag=${old_image##*:}" \
              --set "external.type=NodePort,external.hosts[0]=${machine%% *}"
            ks topics create {{CountedWrites.Topic}} --partitions {{CountedWrites.Partitions}}
            backup first Complete
            """);
    }

    private static async Task UpgradeAsync(EngineShell shell, CountedWrites writes)
    {
        await File.WriteAllTextAsync($"{shell.Work}/new.yaml", NewValues);
        await shell.StepAsync("another name or a missing image changes nothing", """
            change nameOverride=other 2>&1 | has 'would start empty pods'
            change image.pullPolicy=Never --set-string image.tag=missing --timeout 15s 2>&1 | has pre-upgrade
            k get statefulset -o 'jsonpath=({..metadata.generation})' | has '(1)'
            """);
        await shell.StepAsync("an upgrade keeps claims, addresses, id and tokens", """
            before=$(identity)
            change config.log.retention.hours=72 -f "$work/new.yaml" --wait --timeout 15m; rolled
            [ "$(identity)" = "$before" ]
            k get pod kafka-0 -o 'jsonpath={.spec.containers[0].image}' | has "$image"
            """, writes);
        await shell.StepAsync("racks, a topic, a user and its ACL come from the values", """
            ks configs describe broker 2 --all | has zone-a; ks configs describe broker 1 --all | has zone-b
            ks configs describe topic orders | has 864000000
            seq 10 | as_shop produce orders; seq 10 | as_shop produce counted 2>&1 | tr A-Z a-z | has authoriz
            """, writes);
        await File.WriteAllTextAsync($"{shell.Work}/wrong.yaml", WrongValues);
        await shell.StepAsync("values that cannot all be applied fail the upgrade, and a rollback undoes them", """
            good=$(h status kafka | sed -n 's/^REVISION: //p')
            if change paused=false -f "$work/wrong.yaml" --wait --timeout 20s; then exit 1; fi
            soon 'provisioning | has allowDestructive'; provisioning | has 'the Secret of intern'; provisioned False
            soon 'ks acls list | has User:intern'; [ $(records orders) = 10 ]
            h rollback kafka $good --wait --timeout 5m
            provisioning | has 'keeps its 4 partitions'; soon '[[ $(ks acls list) != *User:intern* ]]'
            seq 10 | as_shop produce orders
            """, writes);
    }

    private static async Task RestoreAsync(EngineShell shell)
    {
        await shell.StepAsync("all claims are lost, and the backup refuses the new cluster", """
            seq 1000 | ks produce clicks; date +%s >"$work/written"
            backup upgraded Complete; records counted >"$work/count"; [ $(<"$work/count") -gt 0 ]
            k scale statefulset kafka --replicas 0; k delete pvc data-kafka-{0,1,2}
            k scale statefulset kafka --replicas 3; rolled; provisioned False
            seq 5 | ks produce counted
            backup empty Failed; k logs job/empty | has 'another cluster'
            """);
        await shell.StepAsync("the manual's restore brings all records back, and the backup goes on", """
            change backup.restore=true --wait
            k get cronjobs -o 'jsonpath={..suspend}' | has 'true true'
            ks topics delete counted --yes
            soon '(($(date +%s) > $(<"$work/written") + 121))' # the records of clicks are older than its retention
            k exec deployment/kafka-restore -- bash -ec "$(grep '^kraftsharp .*BACKUP_URL' docs/operate/kubernetes.md)"
            change backup.restore=false,provisioning.allowDestructive=true --wait
            k get cronjobs -o 'jsonpath={..suspend}' | has 'false false'
            [ $(records counted) = $(<"$work/count") ]
            seq 10 | as_shop produce orders; backup restored Complete
            """);
        await shell.StepAsync("restored records outlive their retention until the operator ends that", """
            [ $(records clicks) = 1000 ]
            ks $(provisioning | sed -n 's/.*To end that: kraftsharp //p' | tail -1)
            soon '[ $(records clicks) = 0 ]'
            soon 'provisioning | tail -1 | has "the cluster matches"'; provisioned True
            """);
    }
}
