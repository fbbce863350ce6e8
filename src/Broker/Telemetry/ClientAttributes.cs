using System.Globalization;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Telemetry;

/// <summary>The client attributes that a metrics subscription can match (KIP-714).</summary>
internal sealed record ClientAttributes(
    Uuid InstanceId, string ClientId, string SoftwareName, string SoftwareVersion, string Address, int Port)
{
    /// <summary>The reserved labels that identify a pushed metric and its client.</summary>
    public static readonly string[] Labels = ["metric", "client_id", "client_instance_id", "client_software_name"];

    /// <summary>An estimate of the memory for one tracked client. It includes the client's names, because a client can
    /// make them long.</summary>
    public int Bytes => 512 + (sizeof(char) * (ClientId.Length + SoftwareName.Length + SoftwareVersion.Length));

    public static ClientAttributes Of(Uuid instanceId, RequestContext context) => new(
        instanceId, context.ClientId, context.Connection.ClientSoftwareName,
        context.Connection.ClientSoftwareVersion, context.ClientHost, context.Connection.ClientPort);

    /// <summary>Returns the attribute for a selector, or null if the selector is unknown.</summary>
    public string? Value(string selector) => selector switch
    {
        "client_instance_id" => InstanceId.ToString(),
        "client_id" => ClientId,
        "client_software_name" => SoftwareName,
        "client_software_version" => SoftwareVersion,
        "client_source_address" => Address,
        "client_source_port" => Port.ToString(CultureInfo.InvariantCulture),
        _ => null,
    };
}
