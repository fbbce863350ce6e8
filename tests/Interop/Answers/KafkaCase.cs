using System.IO.Compression;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>A conversation with Apache Kafka, recorded by record.py.</summary>
/// <param name="RecordedAtMs">The recording time in Unix milliseconds, the base of its timestamps.</param>
internal sealed record KafkaCase(string Name, long RecordedAtMs, IReadOnlyList<RecordedEvent> Events)
{
    public static IReadOnlyList<KafkaCase> ReadAll(string path)
    {
        using GZipStream stream = new(File.OpenRead(path), CompressionMode.Decompress);
        using StreamReader reader = new(stream);
        List<KafkaCase> cases = [];
        List<RecordedEvent> events = [];
        while (reader.ReadLine() is { } line)
        {
            string[] fields = line.Split(' ');
            if (fields[0] == "case")
            {
                events = [];
                cases.Add(new KafkaCase(fields[1], long.Parse(fields[2], null), events));
            }
            else if (events.Count > 0 || fields[0][0] != RecordedEvent.Pause)
            {
                byte[] frame = fields.Length > 2 ? Convert.FromHexString(fields[2]) : [];
                events.Add(new RecordedEvent(fields[0][0], int.Parse(fields[1], null), frame));
            }
        }

        return [.. cases.Select(static read => read with { Events = WithoutRepeats(read.Events) })];
    }

    /// <summary>Collapses a retried exchange into its last attempt, and marks that as retriable.</summary>
    private static List<RecordedEvent> WithoutRepeats(IReadOnlyList<RecordedEvent> events)
    {
        List<RecordedEvent?> kept = [.. events];
        bool hasUsers = events.Any(step => step.Kind == RecordedEvent.Opens);
        Dictionary<(int Connection, int Correlation), int> requests = [];
        List<(int Request, int Answer)> before = []; // since the last write
        for (int i = 0; i < events.Count; i++)
        {
            RecordedEvent step = events[i];
            if (step.Kind == RecordedEvent.Request)
            {
                requests[(step.Number, ReplayFrames.CorrelationOf(step.Frame, sizeof(int)))] = i;
            }
            else if (step.Kind is RecordedEvent.Response or RecordedEvent.ResponseAfterRetries
                && requests.TryGetValue((step.Number, ReplayFrames.CorrelationOf(step.Frame, 0)), out int requested))
            {
                byte[] request = events[requested].Frame;
                int same = before.FindIndex(other => ReplayFrames.AreSame(events[other.Request].Frame, request)
                    && (!hasUsers || events[other.Request].Number == step.Number));
                if (same >= 0 && (ReplayFrames.OnlyReads(request)
                    || ReplayFrames.HasTransientError(ReplayFrames.Decode(request, events[before[same].Answer].Frame))))
                {
                    kept[before[same].Request] = kept[before[same].Answer] = null;
                    kept[i] = step with { Kind = RecordedEvent.ResponseAfterRetries };
                    before.RemoveAt(same);
                }
                else if (!ReplayFrames.OnlyReads(request))
                {
                    before.Clear();
                }

                before.Add((requested, i));
            }
        }

        return [.. kept.OfType<RecordedEvent>()];
    }

    public override string ToString() => Name;
}
