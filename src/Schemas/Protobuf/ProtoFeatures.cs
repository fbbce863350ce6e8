using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>The rules that change the bytes of a value. The syntax sets them, and options override them for a file
/// or a declaration.</summary>
/// <param name="IsDelimited">Messages are written as groups.</param>
/// <param name="IsClosed">An enum has only its declared numbers.</param>
/// <param name="IsImplicit">A plain field is not written if it has its default value.</param>
internal readonly record struct ProtoFeatures(
    bool IsPacked, bool IsDelimited, bool IsClosed, bool IsRequired, bool IsImplicit)
{
    public static ProtoFeatures Of(ProtoFile file) => new(!file.IsProto2, false, file.IsProto2, false, file.IsProto3);

    public ProtoFeatures With(List<ProtoOption> options) =>
        options.Aggregate(this, static (features, option) => features.With(option.Name, option.Value));

    private ProtoFeatures With(string name, object? value) => (name, value) switch
    {
        ("features", JsonMap all) =>
            all.Aggregate(this, static (features, one) => features.With("features." + one.Key, one.Value)),
        ("packed", _) => this with { IsPacked = JsonText.ScalarText(value) == "true" },
        ("features.repeated_field_encoding", BareWord word) => this with { IsPacked = word.Text is "PACKED" or "1" },
        ("features.message_encoding", BareWord word) => this with { IsDelimited = word.Text is "DELIMITED" or "2" },
        ("features.enum_type", BareWord word) => this with { IsClosed = word.Text is "CLOSED" or "2" },
        ("features.field_presence", BareWord word) => this with
        {
            IsRequired = word.Text is "LEGACY_REQUIRED" or "3",
            IsImplicit = word.Text is "IMPLICIT" or "2",
        },
        _ => this,
    };
}
