using System.Globalization;
using System.Text;
using System.Text.Json;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>The file <c>quorum-state</c>: epoch, leader and vote, in Kafka's JSON.</summary>
/// <remarks>Reads both versions. Version 0 (static voters) lists the voters and has no directory id. Version 1
/// (KIP-853) has a directory id and no voter list.</remarks>
internal sealed class QuorumStateFile(IStorage storage, string directory)
{
    private const string FileName = "quorum-state";

    // Our own field for the replica's amnesia. It is in the file only while the replica has amnesia. Apache Kafka
    // ignores unknown fields.
    private const string AmnesiaField = "kraftsharpAmnesia";

    /// <summary>The state of a replica without a readable file.</summary>
    public static ElectionState Missing => new(0, null, null) { Amnesia = Amnesia.NoState };

    public string Path { get; } = directory + "/" + FileName;

    /// <summary>Reads the state. Returns epoch 0 without a vote if the file does not exist.</summary>
    /// <exception cref="InvalidDataException">The file is corrupt or has an unknown version.</exception>
    public ElectionState Read()
    {
        if (!storage.FileExists(Path))
        {
            return Missing;
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(storage.ReadAllBytes(Path));
            JsonElement root = document.RootElement;
            int version = root.GetProperty("data_version").GetInt32();
            if (version is not (0 or 1))
            {
                throw new InvalidDataException($"{Path}: data_version {version} is unknown");
            }

            int leader = root.GetProperty("leaderId").GetInt32();
            int epoch = root.GetProperty("leaderEpoch").GetInt32();
            int voted = root.GetProperty("votedId").GetInt32();
            Uuid directoryId = version == 1 ? Uuid.Parse(root.GetProperty("votedDirectoryId").GetString()!) : default;
            return new ElectionState(
                Math.Max(epoch, 0),
                leader >= 0 ? leader : null,
                voted >= 0 ? new ReplicaKey(voted, directoryId) : null)
            {
                Amnesia = root.TryGetProperty(AmnesiaField, out JsonElement amnesia) switch
                {
                    false => Amnesia.None,
                    true when amnesia.ValueEquals(nameof(Amnesia.NoState)) => Amnesia.NoState,
                    true => Amnesia.LostRecords,
                },
            };
        }
        catch (Exception error) when (IsDamage(error))
        {
            throw new InvalidDataException($"{Path} is corrupt: {error.Message}", error);
        }
    }

    /// <summary>Returns the static voters that the file names, or null if it has none or is damaged.</summary>
    public VoterSet? ReadVoters()
    {
        try
        {
            using JsonDocument? document = storage.FileExists(Path)
                ? JsonDocument.Parse(storage.ReadAllBytes(Path))
                : null;
            VoterSet voters = VoterSet.FromIds(document?.RootElement.GetProperty("currentVoters").EnumerateArray()
                .Select(static voter => voter.GetProperty("voterId").GetInt32()) ?? []);
            return voters.Count > 0 ? voters : null;
        }
        catch (Exception error) when (IsDamage(error))
        {
            return null;
        }
    }

    /// <summary>Writes the state atomically and durably.</summary>
    /// <param name="kraftVersion">Selects the file version: 0 stores the static voters, 1 the directory id of the
    /// vote.</param>
    public void Write(ElectionState state, VoterSet voters, short kraftVersion)
    {
        // No value needs escaping, and loading the JSON writer would slow down each start.
        string election = string.Create(CultureInfo.InvariantCulture, $"""
            "leaderId":{state.LeaderId ?? -1},"leaderEpoch":{state.Epoch},"votedId":{state.Voted?.Id ?? -1}
            """);
        if (state.Amnesia != Amnesia.None)
        {
            election += $",\"{AmnesiaField}\":\"{state.Amnesia}\"";
        }

        List<string> ids = [];
        foreach (Voter voter in voters.All)
        {
            ids.Add($$"""{"voterId":{{voter.Id}}}""");
        }

        string fields = kraftVersion == 0
            ? $"\"clusterId\":\"\",{election},\"appliedOffset\":0,\"currentVoters\":[{string.Join(',', ids)}]"
            : $"{election},\"votedDirectoryId\":\"{state.Voted?.DirectoryId ?? default}\"";
        storage.WriteAtomically(
            Path, Encoding.UTF8.GetBytes($"{{{fields},\"data_version\":{(kraftVersion == 0 ? 0 : 1)}}}"));
    }

    private static bool IsDamage(Exception error) => error is JsonException or KeyNotFoundException
        or InvalidOperationException or FormatException or ArgumentException;
}
