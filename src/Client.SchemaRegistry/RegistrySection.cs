using System.Globalization;
using System.Net;
using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.Configuration;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Reads the options of a registry's client and of its serializers from a configuration section.</summary>
/// <param name="connectionString">An entry that overrides the section's URLs if it has a value.</param>
internal sealed class RegistrySection(IConfiguration section, IConfigurationSection? connectionString)
{
    private const string Urls = nameof(Urls);
    private const string Timeout = nameof(Timeout);
    private const string UserName = "Credentials:UserName";
    private const string Password = "Credentials:Password";
    private const string AutoRegister = nameof(AutoRegister);
    private const string Normalize = nameof(Normalize);
    private const string GuidInHeader = nameof(GuidInHeader);
    private const string Strategy = nameof(Strategy);
    private const string IgnoreRules = nameof(IgnoreRules);

    private static readonly string[] Names =
        [Urls, Timeout, UserName, Password, AutoRegister, Normalize, GuidInHeader, Strategy, IgnoreRules];

    /// <exception cref="KafkaConfigException">A name is unknown, or a value is invalid or missing.</exception>
    public SchemaRegistryOptions ReadClient()
    {
        foreach ((string name, string? value) in section.AsEnumerable(makePathsRelative: true))
        {
            if (value is not null && !Names.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                throw Error(name, $"a schema registry has no such option. It has {string.Join(", ", Names)}");
            }
        }

        string other = connectionString is null ? "" : $", or set {connectionString.Path}";
        string urls = Array.Find([connectionString?.Value, section[Urls]], text => !string.IsNullOrEmpty(text))
            ?? throw Error(Urls, $"set it to the schema registry, as http://host:port{other}");
        return new SchemaRegistryOptions
        {
            Urls = urls,
            Credentials = section[UserName] is { } user ? new NetworkCredential(user, section[Password]) : null,
            Timeout = ReadTimeout() ?? new SchemaRegistryOptions { Urls = urls }.Timeout,
        };
    }

    /// <summary>Returns the options for every serializer, without a topic.</summary>
    /// <exception cref="KafkaConfigException">A value is invalid.</exception>
    public SchemaSerializerOptions ReadSerializer() => new("")
    {
        AutoRegister = ReadBool(AutoRegister) ?? true,
        Normalize = ReadBool(Normalize) ?? false,
        GuidInHeader = ReadBool(GuidInHeader) ?? false,
        IgnoreRules = ReadBool(IgnoreRules) ?? false,
        Strategy = section[Strategy] switch
        {
            null => default,
            var text when Enum.TryParse(text, true, out SubjectNameStrategy value) && Enum.IsDefined(value) => value,
            var text => throw Error(Strategy, $"'{text}' is not Topic, Record or TopicRecord"),
        },
    };

    private TimeSpan? ReadTimeout() => section[Timeout] switch
    {
        null => null,
        var text when TimeSpan.TryParseExact(text, @"h\:mm\:ss", CultureInfo.InvariantCulture, out TimeSpan value)
            && value > TimeSpan.Zero => value,
        var text => throw Error(Timeout, $"'{text}' is not a duration such as 00:00:20 (20 seconds)"),
    };

    private bool? ReadBool(string name) => section[name] switch
    {
        null => null,
        var text when bool.TryParse(text, out bool value) => value,
        var text => throw Error(name, $"'{text}' is neither true nor false"),
    };

    private KafkaConfigException Error(string name, string message) =>
        new($"{section.GetSection(name).Path}: {message}");
}
