using Confluent.Kafka;

namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>The procedures of docs/operate/kubernetes.md, in a namespace of their own, with a client outside.</summary>
internal static class KubernetesRun
{
    private const string Password = "a \"b\" \\c ${d:e} $(ADDRESS)";

    private const string Functions = """
        issue() {
          openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kafka -set_serial "$1" -CA "$work/ca.crt" \
            -CAkey "$work/ca.key" -keyout "$work/tls.key" -out "$work/tls.crt" -addext basicConstraints=CA:false \
            -addext "subjectAltName=DNS:kraftsharp,DNS:*.kraftsharp-nodes.$name.svc,IP:$(host)"
          k create secret generic tls --from-file="$work"/{ca.crt,tls.crt,tls.key} --dry-run=client -o yaml |
            k apply -f -
        }
        """;

    // The previous manifest has no way in from outside, so this client is a pod. It writes until /tmp/stop exists.
    private const string WriterPod = """
        apiVersion: v1
        kind: Pod
        metadata: {name: writer}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: writer
              image: IMAGE
              imagePullPolicy: IfNotPresent
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              resources: {requests: {cpu: 100m}}
              env: [{name: KRAFTSHARP_BOOTSTRAP, value: "kraftsharp:9092"}]
              args:
                - bash
                - -euc
                - |
                  n=0
                  until [ -e /tmp/stop ]; do ((++n)); echo $n >>/tmp/sent; echo $n:$n; sleep 0.2; done |
                    kraftsharp produce takeover --key-separator : --timeout-ms 120s
                  kraftsharp consume takeover --from-beginning --until-end --timeout-ms 120s | sort -n | cmp - /tmp/sent
        """;

    public static async Task RunAsync(string context, string image, string oldImage)
    {
        await ChartUpgradeRun.RunAsync(context, image, oldImage);
        using EngineShell shell = await ChartShell.OpenAsync(context, image, oldImage, "kraftsharp", Functions);
        await TakeOverAsync(shell);
        await using (CountedWrites writes = new(new ClientConfig
        {
            BootstrapServers = await shell.RunAsync("h=$(host); printf %s $h:30090,$h:30091,$h:30092"),
            SecurityProtocol = SecurityProtocol.SaslSsl,
            SslCaLocation = $"{shell.Work}/ca.crt",
            SaslMechanism = SaslMechanism.Plain,
            SaslUsername = "admin",
            SaslPassword = Password,
        }))
        {
            await OperateAsync(shell, writes);
        }

        await shell.StepAsync("an uninstallation waits for nothing", """
            [ $(ks consume old --from-beginning --until-end | wc -l) = 100 ]
            h uninstall kraftsharp; k wait pod -l app.kubernetes.io/name=kraftsharp --for delete --timeout 3m
            """);
        await shell.StepAsync("no values; an upgrade keeps the tokens and the pods", """
            state() { k get secret/plain pod/plain-2 -o 'jsonpath={..uid}{..data}'; }
            h install plain "${chart[@]}" --wait --timeout 10m; h test plain --logs
            before=$(state); h upgrade plain "${chart[@]}" --wait; [ "$(state)" = "$before" ]
            # Kubernetes can keep the namespace for minutes after its last pod.
            k delete namespace $name --wait=false; soon '[ -z "$(k get pods -o name)" ]'
            """);
    }

    private static async Task TakeOverAsync(EngineShell shell)
    {
        await File.WriteAllTextAsync($"{shell.Work}/password", $"{Password}\n");
        await shell.StepAsync("the manifest of the previous release", $$"""
            k create secret generic kraftsharp --from-literal=cluster-id=MkU3OEVBNTcwNTJENDM2Qk \
              --from-literal={admin,reader}-token=$(openssl rand -hex 24)
            git show {{EngineShell.Release}}:packaging/kubernetes/kraftsharp.yaml |
              sed "s|image: kraftsharp:.*|image: $old_image|" | k apply -f -
            k wait statefulset/kraftsharp '--for=jsonpath={.status.availableReplicas}=3' --timeout 10m
            ks topics create {{CountedWrites.Topic}} --partitions {{CountedWrites.Partitions}}
            ks topics create old; seq 100 | ks produce old
            """);
        await File.WriteAllTextAsync($"{shell.Work}/writer.yaml", WriterPod);
        await shell.StepAsync("a client in a pod writes to it", """
            ks topics create takeover --partitions 6
            sed "s|IMAGE|$image|" "$work/writer.yaml" | k apply -f -
            soon '[ -n "$(ks consume takeover --from-beginning --until-end)" ]'
            """);
        await shell.StepAsync("the chart takes it over, and adds TLS, SASL and node ports", """
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=CA -keyout "$work/ca.key" -out "$work/ca.crt"; issue 1
            k create secret generic auth --from-file={node,admin}-password="$work/password"
            k delete statefulset kraftsharp --cascade=orphan
            h install kraftsharp "${chart[@]}" --take-ownership --set tls.secret=tls,auth.secret=auth \
              --set "transition.step=1,external.type=NodePort,external.hosts={$(host)},resources.requests.cpu=100m"
            rolled
            """);
        Console.WriteLine(await shell.RunAsync("""
            phase() { k get pod writer -o 'jsonpath={.status.phase}'; }
            k exec writer -- touch /tmp/stop || true # the pod can end before this command does
            soon '[[ $(phase) =~ Succeeded|Failed ]]'
            k logs writer >&2; phase | has Succeeded
            printf %s "ok  that client finds each record once: $(k logs writer --tail 1)"
            """));
    }

    private static async Task OperateAsync(EngineShell shell, CountedWrites writes)
    {
        await shell.StepAsync("wrong values change nothing", """
            change transition.step=0 2>&1 | has 'could not talk'
            change replicas=1 2>&1 | has 'cannot change'
            change 'config.num\.partitions=many' 2>&1 | has 'Invalid value many'
            change 'external.hosts={other.test}' 2>&1 | has 'not for other.test'
            k get statefulset kraftsharp -o 'jsonpath=({.metadata.generation})' | has '(1)'
            """);
        await shell.StepAsync("the nodes move to TLS and SASL", "change transition.step=2; rolled", writes);
        await shell.StepAsync("the open ports close, with a changed config and a topic of one replica", """
            ks topics create single --partitions 3 --replication-factor 1
            change 'transition.step=0,config.log\.retention\.ms=864000000'; rolled
            ks configs describe broker 0 --all | has 864000000
            ks topics delete single --yes; h test kraftsharp --logs
            """, writes);
        await shell.StepAsync("a restart waits while a pod is down", """
            k exec kraftsharp-0 -- bash -c 'chmod 0 $KAFKA_LOG_DIRS/meta.properties; kill 1'
            soon 'k logs kraftsharp-0 | has "runs as user 1000"'
            k rollout restart statefulset/kraftsharp
            soon 'k logs kraftsharp-2 | has "need node 0 to be up"'
            """, writes);
        await shell.StepAsync("that pod loses its claim, and the restart goes on", """
            k delete pvc/data-kraftsharp-0 pod/kraftsharp-0; rolled
            """, writes);
        await shell.StepAsync("a renewed certificate", """
            serial() { openssl s_client -connect "$(host):$1" | openssl x509 -noout -serial; }
            issue 2; for port in 3009{0,1,2}; do soon "serial $port | has serial=02"; done
            """, writes);
        await shell.StepAsync("four pods, and an eviction", """
            change replicas=4; rolled; ks balance --execute
            ks cluster log-dirs --broker 3 --replicas | has counted
            echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "kraftsharp-3"}}' |
              k create --raw /api/v1/namespaces/$name/pods/kraftsharp-3/eviction -f -
            k wait pod/kraftsharp-3 --for delete --timeout 5m; rolled
            """, writes);
        await shell.StepAsync("back to three", """
            ks balance --drain 3 --execute; change replicas=3
            k wait pod/kraftsharp-3 --for delete --timeout 5m
            ks cluster unregister 3; k delete pvc data-kraftsharp-3; rolled
            """, writes);
    }
}
