using System.Numerics;
using System.Text;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Server.Admin.Fields;

/// <summary>A name in a request, split into words so that it can be compared with the names that a route knows.
/// </summary>
internal sealed class FieldName
{
    private const int MaxLength = 64;

    // These words do not change what a name refers to: num_partitions and partitions_count are both "partition".
    private static readonly HashSet<string> Fillers =
        [.. WordsOf("id name list count num number of new target ms level regex filter only record is")];

    private static readonly HashSet<string> NoteWords =
    [
        .. WordsOf("comment note description reason why remark memo annotation label meta metadata kind trace"),
        .. WordsOf("traceparent tracestate span correlation request requester idempotency ticket author by team"),
        .. WordsOf("owner operator audit client app env environment extra user actor caller initiator origin source"),
        .. WordsOf("job run script tool service tenant api"),
    ];

    // For a field, the first words of the names that other tools give it.
    private static readonly Dictionary<string, string[]> Synonyms = new()
    {
        ["partitions_count"] = WordsOf("shards parts"),
        ["replication_factor"] = WordsOf("rf replicas copies"),
        ["configs"] = WordsOf("configuration conf config settings properties props options"),
        ["source_config"] = WordsOf("configuration settings properties credentials"),
        ["topics"] = WordsOf("topic pattern include exclude whitelist allowlist"),
        ["timestamp"] = WordsOf("ts time date"),
        ["value"] = WordsOf("val payload"),
        ["schema_id"] = WordsOf("guid"),
        ["type"] = WordsOf("format encoding election unclean"),
        ["operation"] = WordsOf("op action delete"),
        ["operations"] = WordsOf("ops actions"),
        ["permission"] = WordsOf("permission deny effect"),
        ["pattern_type"] = WordsOf("prefix prefixed"),
        ["host"] = WordsOf("ip address"),
        ["mechanism"] = WordsOf("algorithm sasl scram"),
        ["owner"] = WordsOf("user username principal"),
        ["max_lifetime_ms"] = WordsOf("ttl"),
        ["throttle_bytes"] = WordsOf("throttle rate bytes"),
        ["drain"] = WordsOf("remove decommission"),
        ["references"] = WordsOf("refs imports"),
    };

    private readonly string _letters;
    private readonly string[] _core;
    private readonly uint _alphabet;

    public FieldName(string text)
    {
        Text = text.Length > MaxLength ? text[..MaxLength] + "..." : text;
        string[] words = WordsOf(Text);
        _letters = string.Concat(Text.Where(char.IsLetterOrDigit)).ToLowerInvariant();
        _core = Array.FindAll(words, word => !Fillers.Contains(word));
        _alphabet = _letters.Aggregate(0u, (bits, letter) => bits | (1u << (letter % 32)));
        NamesSchema = words.Any(word => word is "schema" or "subject");
        IsNote = text is ['_' or '$' or '@' or '/' or '#', ..] || words is ["x", _, ..]
            || words.Any(NoteWords.Contains);
    }

    /// <summary>The name, shortened for a message.</summary>
    public string Text { get; }

    /// <summary>True for a name such as comment or trace_id, which describes a request and asks for nothing.</summary>
    public bool IsNote { get; }

    /// <summary>True for a name such as value_schema_id, which in a record would decide the stored bytes.</summary>
    public bool NamesSchema { get; }

    public static FieldName[] ListOf(string names) =>
        [.. names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new FieldName(name))];

    /// <summary>True if the names differ at most in case and punctuation.</summary>
    public bool HasLettersOf(FieldName known) => _letters == known._letters;

    /// <summary>True if the names differ by one typing mistake, or by two if they are long or have the same letters,
    /// as after a swap.</summary>
    public bool IsSpeltLike(FieldName known)
    {
        bool mayBeSwapped = _alphabet == known._alphabet && _letters.Length == known._letters.Length;
        int max = known._letters.Length > 6 || mayBeSwapped ? 2 : 1;

        // _alphabet has a bit for each letter in a name, and one edit changes at most two of them. That quick test
        // rules out most names before the edit distance is computed.
        return Math.Abs(_letters.Length - known._letters.Length) <= max
            && BitOperations.PopCount(_alphabet ^ known._alphabet) <= 2 * max
            && SimilarNames.Distance(_letters, known._letters) <= max;
    }

    /// <summary>True if the names are spelt alike, or differ only in words such as id and count.</summary>
    public bool IsVariantOf(FieldName known) =>
        IsSpeltLike(known) || (_core.Length > 0 && _core.AsSpan().SequenceEqual(known._core));

    /// <summary>True if this name may stand for the known name: it is a variant, a part or a synonym of it, or adds the
    /// word topic, as topic_configs does to configs.</summary>
    public bool MayMean(FieldName known) => IsSpeltLike(known) || (_core.Length > 0
        && (_core.All(known._core.Contains) || (_core is ["topic", _, ..] && _core.AsSpan(1).SequenceEqual(known._core))
            || Synonyms.GetValueOrDefault(known.Text, []).Contains(_core[0])));

    /// <summary>True for a name that takes items out of a known list, such as exclude_partitions.</summary>
    public bool Excludes(FieldName known) => _core is ["exclude" or "excluded" or "except" or "skip", _, ..]
        && _core.AsSpan(1).SequenceEqual(known._core);

    /// <summary>Splits at punctuation and at the humps of camel case, and drops the s of a plural.</summary>
    private static string[] WordsOf(string text)
    {
        StringBuilder spaced = new();
        for (int i = 0; i < text.Length; i++)
        {
            spaced.Append(i > 0 && char.IsUpper(text[i]) && char.IsLower(text[i - 1]) ? " " : "");
            spaced.Append(char.IsLetterOrDigit(text[i]) ? char.ToLowerInvariant(text[i]) : ' ');
        }

        return Array.ConvertAll(
            spaced.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries),
            word => word is [_, _, .., 's'] ? word[..^1] : word);
    }
}
