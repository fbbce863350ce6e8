using KRaftSharp.Broker.Network.Listeners;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The connections and authentications of each listener.</summary>
internal sealed class ConnectionMetrics(IReadOnlyList<SocketListener> listeners) : IMetricsSource
{
    private const string Prefix = "kafka_server_socket_server_metrics_";

    public void Write(MetricsSink sink)
    {
        // Dashboards expect this name. Prometheus allows the suffix _count only on histograms and untyped metrics.
        Add("connection_count", "untyped", "Open connections.", one => one.ConnectionCount);
        Add("successful_authentication_total", "counter", "Authentications.", one => one.Authentications.Successful);
        Add("failed_authentication_total", "counter", "Failed authentications.", one => one.Authentications.Failed);
        Add("successful_authentication_no_reauth_total", "counter",
            "Authentications of clients that cannot re-authenticate.",
            one => one.Authentications.SuccessfulWithoutReauthentication);
        Add("successful_reauthentication_total", "counter", "Re-authentications.",
            one => one.Authentications.Reauthenticated);
        Add("failed_reauthentication_total", "counter", "Failed re-authentications.",
            one => one.Authentications.FailedReauthentications);
        Add("expired_connections_killed_count", "untyped", "Connections closed because their session had ended.",
            one => one.Authentications.Expired);

        void Add(string name, string type, string help, Func<SocketListener, long> value)
        {
            MetricFamily family = sink.Begin(Prefix + name, type, help, "listener");
            foreach (SocketListener listener in listeners)
            {
                family.Add(value(listener), listener.Name);
            }
        }
    }
}
