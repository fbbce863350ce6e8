using System.Buffers.Text;
using System.Globalization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The form of the mirrors' state in the metadata log: configs of all brokers, with values in base64.
/// </summary>
/// <remarks>Apache Kafka keeps unknown keys of brokers and never shows their values. It drops those of topics.
/// </remarks>
public static class MirrorKeys
{
    public const string Prefix = "kraftsharp.mirror.state.";
    public const string Definition = Prefix + "definition.";
    public const string Topic = Prefix + "topic.";

    /// <summary>The prefix of the key with the number that is added to a copied topic's producer ids. That number has a
    /// key of its own, because an older controller would drop it when it rewrites the topic's state.</summary>
    public const string Shift = Prefix + "shift.";

    /// <summary>A topic's <see cref="LackList"/>. Any topic can have one, and it outlasts a mirror.</summary>
    public const string Lacks = Prefix + "lacks.";

    /// <summary>The time at which a partition of a topic last began again on new disks, in decimal digits.</summary>
    public const string Emptied = Prefix + "emptied.";

    /// <summary>The <see cref="FileSettingsData"/> of a broker or of the active controller.</summary>
    public const string File = Prefix + "file.";

    /// <summary>The <see cref="Logouts"/> of the console.</summary>
    public const string Logout = Prefix + "logout.";

    /// <summary>The number of bytes whose text fits into a config value.</summary>
    public const int MaxValueBytes = 24_000;

    private const string LoginPrefix = Prefix + "login.";

    public static bool Covers(ConfigResource resource, string key) =>
        resource == ConfigResource.DefaultBroker && key.StartsWith(Prefix, StringComparison.Ordinal);

    public static bool IsLogin(string key) => key.StartsWith(LoginPrefix, StringComparison.Ordinal);

    public static string Login(string mirror, int part) =>
        string.Create(CultureInfo.InvariantCulture, $"{Logins(mirror)}{part}");

    public static string Logins(string mirror) => $"{LoginPrefix}{mirror}/";

    public static string Notes(string mirror) => $"{Prefix}note.{mirror}/";

    public static string Partition(Uuid topicId, int index) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}partition.{topicId}/{index}");

    public static string Encode(ReadOnlySpan<byte> bytes) => Convert.ToBase64String(bytes);

    public static string Encode(IMessage message) => Encode(VersionPrefixCodec.Encode(message, 0));

    public static byte[] BytesOf(string value) => Base64.IsValid(value) ? Convert.FromBase64String(value) : [];

    /// <summary>Returns null for a missing or malformed value.</summary>
    public static T? Decode<T>(string? value, T message)
        where T : class, IMessage =>
        value is not null && VersionPrefixCodec.TryDecodeLenient(BytesOf(value), message, out _, out _)
            ? message
            : null;

    /// <param name="value">Null removes the key.</param>
    public static ConfigRecord Record(string key, string? value) => new()
    {
        ResourceType = (sbyte)ConfigResourceType.Broker,
        ResourceName = "",
        Name = key,
        Value = value,
    };
}
