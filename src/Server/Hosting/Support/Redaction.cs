using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Hosting;

/// <summary>Removes secrets and the contents of records from text that leaves the organization.</summary>
/// <remarks><see cref="Secrets"/> decides which settings are shown, and a node logs no secret on purpose. But a log can
/// quote a URL with a password, the response of another server, or the field of a record that violates its schema. So
/// all text is also searched for the values of the known secrets, and for the usual forms of unknown secrets.</remarks>
internal sealed partial class Redaction
{
    // A shorter secret could be a common word, and the gaps in the text would reveal it.
    private const int MinSecretLength = 8;

    private const string SecretWords =
        @"(password|passphrase|secret|tokens?|[a-z.]key|key\.pem|jaas\.config|user\.info)";

    private readonly string[] _secrets;

    /// <param name="settings">Settings of nodes and clients, whose secret values are hidden wherever they occur.
    /// </param>
    public Redaction(IEnumerable<KeyValuePair<string, string>> settings) => _secrets =
    [
        .. settings.SelectMany(one => SecretsIn(one.Key, one.Value))
            .Where(secret => secret.Length >= MinSecretLength && !SecretWord().IsMatch(secret))
            .Distinct().OrderByDescending(secret => secret.Length),
    ];

    /// <summary>Returns a node's settings as lines of <c>name=value</c>, without the secret values.</summary>
    public static string Settings(IEnumerable<KeyValuePair<string, string>> settings) => string.Concat(
        from one in settings
        orderby one.Key
        select IsName(one.Key)
            ? $"{one.Key}={Shown(one.Key, one.Value)}\n"
            : "# A line that does not begin with the name of a setting is left out.\n");

    /// <summary>Redacts a log. A line that is a JSON object stays one.</summary>
    public string Lines(string text) => string.Join(
        '\n', PrivateKey().Replace(text, Secrets.Hidden).Split('\n').Select(line => Line(line, isIndented: false)));

    /// <summary>Redacts a JSON document, and indents it.</summary>
    public string Document(string json) => Line(json, isIndented: true);

    private static string? Shown(string name, string value) =>
        OwnConfigs.All.TryGet(name, out ConfigKey? key) && !key.IsSensitive
            ? value
            : Secrets.Shown(ConfigResourceType.Broker, name, value);

    // If a value of several lines lacks its backslashes, each further line becomes a name, such as the Base64 of a key.
    private static bool IsName(string name) => SettingName().IsMatch(name);

    private static IEnumerable<string> SecretsIn(string name, string value)
    {
        if (!IsName(name))
        {
            return [name, value];
        }

        // The value of any unknown setting is hidden in the settings. But a client's bootstrap.servers is unknown too,
        // and hiding that value in all text would ruin the logs. So the name must also tell of a secret.
        bool isSecret = Shown(name, value) != value
            && (Secrets.Find(ConfigResourceType.Broker, name) is not null || SecretName().IsMatch(name));
        if (!isSecret)
        {
            return [];
        }

        return name.EndsWith("jaas.config", StringComparison.Ordinal)
            ? JaasSecrets(value)
            : [value.Trim(), .. value.Split([',', ':', ' ', '\r', '\n']).Where(part => !part.Contains("-----"))];
    }

    private static IEnumerable<string> JaasSecrets(string text)
    {
        try
        {
            return from option in JaasConfig.Parse(text).Options where option.Key != "username" select option.Value;
        }
        catch (SecurityConfigException)
        {
            return text.Split([' ', '"', '\'', '=', ';']);
        }
    }

    private string Line(string line, bool isIndented)
    {
        if (line is not ['{', ..] && !isIndented)
        {
            return Text(line);
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(line);
            using MemoryStream bytes = new();
            JsonWriterOptions options =
                new() { Indented = isIndented, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
            using (Utf8JsonWriter json = new(bytes, options))
            {
                Copy(document.RootElement, json);
            }

            return Encoding.UTF8.GetString(bytes.ToArray());
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return Text(line); // a crash has cut it off, or it has half of a surrogate pair
        }
    }

    private void Copy(JsonElement element, Utf8JsonWriter json)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                json.WriteStartObject();
                foreach (JsonProperty property in element.EnumerateObject())
                {
                    json.WritePropertyName(Text(property.Name));
                    Copy(property.Value, json);
                }

                json.WriteEndObject();
                break;
            case JsonValueKind.Array:
                json.WriteStartArray();
                foreach (JsonElement item in element.EnumerateArray())
                {
                    Copy(item, json);
                }

                json.WriteEndArray();
                break;
            case JsonValueKind.String:
                json.WriteStringValue(Text(element.GetString()!));
                break;
            default:
                element.WriteTo(json);
                break;
        }
    }

    private string Text(string text)
    {
        text = RecordMismatch().Replace(text, $"$1{Secrets.Hidden}");
        text = PrivateKey().Replace(text, Secrets.Hidden);
        text = UnknownSetting().Replace(text, static name => IsName(name.Value) ? name.Value : Secrets.Hidden);
        text = _secrets.Aggregate(text, (rest, one) => rest.Replace(one, Secrets.Hidden, StringComparison.Ordinal));
        text = UrlLogin().Replace(text, $"://{Secrets.Hidden}@");
        text = UrlQuery().Replace(text, $"$1{Secrets.Hidden}");
        text = Assignment().Replace(text, $"${{name}}{Secrets.Hidden}");
        return ProviderError.WithoutTokens(text);
    }

    [GeneratedRegex(@"^[a-z][a-z0-9_-]*(\.[a-z0-9_-]+)+\z|^listeners\z")]
    private static partial Regex SettingName();

    [GeneratedRegex(SecretWords + @"\z")]
    private static partial Regex SecretName();

    // A stray line of a JAAS entry begins with such a word. If it were hidden, Assignment would no longer match.
    [GeneratedRegex("^" + SecretWords + @"\z")]
    private static partial Regex SecretWord();

    // The sentence of ConfigWarnings. The name can be a stray line of a secret, from a file that was repaired since.
    [GeneratedRegex(@"(?<=configuration )\S+(?= is not known)")]
    private static partial Regex UnknownSetting();

    // The sentence of TopicValidator, which can name the fields and map keys of a record.
    [GeneratedRegex(@"(Record \d+ of the batch: ).*", RegexOptions.Singleline)]
    private static partial Regex RecordMismatch();

    [GeneratedRegex(@"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[\w+/=\s\\]*")]
    private static partial Regex PrivateKey();

    // People do not escape the slashes and at signs of a password, so this takes all before the last at sign.
    [GeneratedRegex(@"://\S{1,512}@")]
    private static partial Regex UrlLogin();

    [GeneratedRegex(@"(://[^\s?]{1,512}\?)\S+")]
    private static partial Regex UrlQuery();

    [GeneratedRegex(
        $$"""(?<name>({{SecretWords}}|user_[\w.-]{1,64})\ ?=\ ?)(\\?"(?>([^"\\]|\\.)*)"?|'[^']*'?|\S+)""",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Assignment();
}
