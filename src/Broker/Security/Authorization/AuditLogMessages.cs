using System.Net;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Acls;
using Microsoft.Extensions.Logging;
using static KRaftSharp.Broker.Events.EventText;

namespace KRaftSharp.Broker.Security.Authorization;

/// <summary>The audit log, in the format of Kafka's, which operators search and parse.</summary>
internal static partial class AuditLogMessages
{
    public static void Write(
        ILogger logger, LogLevel level, in Permissions source, in AclAction action, bool isAllowed, string reason,
        AclRule? rule)
    {
        string line = $"Principal = {source.Caller.Principal} is {(isAllowed ? "Allowed" : "Denied")} "
            + $"operation = {NameOf(action.Operation)} from host = {JavaText(source.Caller.Address)} "
            + $"on resource = {action.Type}:LITERAL:{action.Name} for request = {source.Request} "
            + $"with resourceRefCount = {action.Count} based on rule {reason}{(rule is null ? "" : Describe(rule))}";

        // Clients choose the names, and must not be able to forge a line.
        line = ForeignText.OneLine(line, int.MaxValue, '?');
        Decided(logger, level, line);
    }

    [LoggerMessage(4701, LogLevel.Warning, "Rejected a request of {Principal}, because this node has not loaded the "
        + "ACLs yet. If this is the principal of a broker or controller, add it to super.users")]
    public static partial void NotLoaded(ILogger logger, string principal);

    [LoggerMessage(EventId = 4700, Message = "{Line}")]
    private static partial void Decided(ILogger logger, LogLevel level, string line);

    private static string Describe(AclRule rule) =>
        $"(acl=StandardAcl[resourceType={NameOf(rule.ResourceType)}, resourceName={rule.ResourceName}, "
        + $"patternType={NameOf(rule.PatternType)}, principal={rule.Principal}, host={rule.Host}, "
        + $"operation={NameOf(rule.Operation)}, permissionType={NameOf(rule.Permission)}])";

    /// <summary>Formats an address as Java does: IPv6 with all eight groups.</summary>
    private static string JavaText(IPAddress address) =>
        address.GetAddressBytes() is { Length: 16 } bytes && !address.IsIPv4MappedToIPv6
            ? string.Join(':', bytes.Chunk(2).Select(static pair => $"{(pair[0] << 8) | pair[1]:x}"))
            : address.MapToIPv4().ToString();
}
