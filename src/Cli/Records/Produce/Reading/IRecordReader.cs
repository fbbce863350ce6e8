using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>The first stage of <c>produce</c>: cuts the input into records.</summary>
internal interface IRecordReader : IDisposable
{
    /// <summary>The line on which the last record or error began. It is 0 if the input is not read by lines.</summary>
    long Line { get; }

    /// <summary>Returns the next record, whose memory is valid until the next call; null after the last.</summary>
    /// <exception cref="FormatException">The record is malformed.</exception>
    /// <exception cref="ToolException">The input is probably not what the options say.</exception>
    ValueTask<ProducerRecord?> ReadAsync(CancellationToken cancellation);

    /// <summary>Adds the place of the last record to the message of its error.</summary>
    string Describe(Exception error);
}

/// <summary>The facts for one reading of the input.</summary>
/// <param name="Template">The fields that all records share.</param>
internal sealed record ReadingPass(ProduceRequest Request, ProducerRecord Template, Action<string> Warn)
{
    /// <summary>True if an earlier pass has found no fault in this input.</summary>
    public bool IsChecked { get; init; }

    /// <summary>True if nothing is sent before the whole input is checked.</summary>
    public bool IsFile { get; init; }

    /// <summary>True if a person types the lines, and so can type a wrong one again.</summary>
    public bool IsTyped { get; init; }

    /// <summary>True if the topic refuses invalid values.</summary>
    public bool IsValidated { get; init; }
}
