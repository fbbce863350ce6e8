using System.Buffers.Binary;
using System.Text.Json;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.Dump;

/// <summary>Writes a metadata or control record as JSON.</summary>
internal static class RecordContents
{
    public static void WriteMetadata(Utf8JsonWriter json, in RecordView record, bool showsSecrets)
    {
        if (MetadataRecordCodec.TryRead(
            record.Value.ToArray(), out IMetadataRecord? decoded, out short version, out WireError error))
        {
            json.WriteString("type", decoded!.GetType().Name);
            json.WriteNumber("version", version);
            json.WritePropertyName("data");
            (showsSecrets ? decoded : Secrets.Without(decoded)).WriteJson(json, version);
        }
        else
        {
            json.WriteString("error", $"invalid metadata record: {error.Fault} at byte {error.Position}");
            if (showsSecrets)
            {
                json.WriteBase64String("valueBase64", record.Value);
            }
        }
    }

    public static void WriteControl(Utf8JsonWriter json, in RecordView record)
    {
        if (!ControlRecords.TryReadKey(record.Key, out ControlRecordType type))
        {
            json.WriteString("error", "invalid control record");
            json.WriteBase64String("keyBase64", record.Key);
            return;
        }

        json.WriteString("controlType", type.ToString());
        if (NewBody(type) is not { } body)
        {
            if (ControlRecords.TryReadEndTxnMarker(record.Value, out int coordinatorEpoch))
            {
                json.WriteNumber("coordinatorEpoch", coordinatorEpoch);
            }

            return;
        }

        // The first field of the body is its version.
        short version = record.Value.Length < sizeof(short)
            ? body.LowestVersion
            : Math.Clamp(BinaryPrimitives.ReadInt16BigEndian(record.Value), body.LowestVersion, body.HighestVersion);
        WireReader reader = new(record.Value.ToArray());
        body.Read(ref reader, version);
        if (reader.HasError)
        {
            json.WriteString("error", $"{reader.Error.Fault} at byte {reader.Error.Position}");
            return;
        }

        json.WritePropertyName("data");
        body.WriteJson(json, version);
    }

    public static IMessage? NewBody(ControlRecordType type) => type switch
    {
        ControlRecordType.LeaderChange => new LeaderChangeMessage(),
        ControlRecordType.SnapshotHeader => new SnapshotHeaderRecord(),
        ControlRecordType.SnapshotFooter => new SnapshotFooterRecord(),
        ControlRecordType.KRaftVersion => new KRaftVersionRecord(),
        ControlRecordType.KRaftVoters => new VotersRecord(),
        _ => null,
    };
}
