using System.Net;
using System.Net.Security;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>The options of a <see cref="SchemaRegistryClient"/>.</summary>
public sealed class SchemaRegistryOptions
{
    /// <summary>Comma-separated URLs. When one fails, the client uses the next.</summary>
    public required string Urls { get; init; }

    /// <summary>The user and password for HTTP Basic authentication. Default: those in the URL, if any.</summary>
    public NetworkCredential? Credentials { get; init; }

    /// <summary>The trusted authorities and the client certificate for https. Default: the system's trust.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>The time for one call, including retries and the waits that a busy registry asks for. Default: 30
    /// seconds.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);
}

/// <summary>The rule that names the subject of a schema.</summary>
public enum SubjectNameStrategy
{
    /// <summary><c>TOPIC-key</c> or <c>TOPIC-value</c>.</summary>
    Topic,

    /// <summary>The full name of the record or message, or the title of a JSON Schema.</summary>
    Record,

    /// <summary>The topic, a hyphen and the record name.</summary>
    TopicRecord,
}

/// <summary>The options of a serializer.</summary>
public sealed record SchemaSerializerOptions(string Topic)
{
    /// <summary>True for keys. Default: values.</summary>
    public bool IsKey { get; init; }

    public SubjectNameStrategy Strategy { get; init; }

    /// <summary>A subject that overrides <see cref="Strategy"/>.</summary>
    public string? Subject { get; init; }

    /// <summary>False requires that the schema is already registered. Default: true.</summary>
    public bool AutoRegister { get; init; } = true;

    /// <summary>Makes the registry normalize the schema.</summary>
    public bool Normalize { get; init; }

    /// <summary>Omits the id prefix. Send <see cref="SchemaSerializer{T}.Headers"/> with each record.</summary>
    public bool GuidInHeader { get; init; }

    /// <summary>Writes records although the schema has rules for writers, such as the encryption of a field. These
    /// serializers run no rules, so by default their creation throws <see cref="NotSupportedException"/>.</summary>
    public bool IgnoreRules { get; init; }

    internal string SubjectOf(string? recordName) => Subject ?? Strategy switch
    {
        SubjectNameStrategy.Topic => Topic + (IsKey ? "-key" : "-value"),
        _ when recordName is null => throw new ArgumentException($"the strategy {Strategy} needs a schema with a name"),
        SubjectNameStrategy.Record => recordName,
        _ => $"{Topic}-{recordName}",
    };
}
