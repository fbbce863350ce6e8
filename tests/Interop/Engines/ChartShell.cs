namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>Opens an <see cref="EngineShell"/> for one release of the chart, in a new namespace.</summary>
internal static class ChartShell
{
    private const string Functions = """
        k() { kubectl --context "$context" -n "$name" "$@"; }
        h() { helm --kube-context "$context" -n "$name" "$@"; }
        ks() { k exec -i $release-1 -- kraftsharp "$@" --timeout-ms 60s; }
        chart=(packaging/helm/kraftsharp --set-string "image.repository=${image%:*},image.tag=${image##*:}")
        change() { h upgrade $release "${chart[@]}" --reuse-values --set "$@"; }
        rolled() { k rollout status statefulset/$release --timeout 15m; soon 'ks cluster health >&2'; }
        host() { k get pod $release-1 -o 'jsonpath={.status.hostIP}'; }
        """;

    public static async Task<EngineShell> OpenAsync(
        string context, string image, string oldImage, string release, string functions)
    {
        EngineShell shell = new(context, image, oldImage, $"release={release}\n{Functions}\n{functions}");
        Console.WriteLine($"The namespace is {shell.Name}. It stays after a failure.");
        await shell.RunAsync(
            "k create namespace $name; k label namespace $name pod-security.kubernetes.io/enforce=restricted");
        return shell;
    }
}
