using KRaftSharp.Broker.Liveness;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Unit.Architecture;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class OwnMessageTests
{
    private readonly HashSet<OwnMessage> _pinned = [];

    [Fact]
    public void EveryMessage_HasItsReleasedBytes_AndSurvivesDamage()
    {
        Pin(OwnMessages.Pulse, [1, -2], "10000:00000001FFFFFFFE");
        Pin(OwnMessages.PulseConnected, [1], "10001:00000001");
        Pin(OwnMessages.PulseResponded, [1], "10002:00000001");
        Pin(OwnMessages.Clock, true, "10000:01");
        Pin(OwnMessages.Clock.Response, 258, "10000:0000000000000102");
        Pin(OwnMessages.Amnesia, true, "10000:01");
        Pin(OwnMessages.Amnesia, false, "10000:00");
        Assert.All(OwnMessages.Introductions, one => Pin(
            one, new() { NodeId = 1, Host = "h", Port = 2, FoundedMs = 3, FirstChecksum = 4, StaticVoters = [5] },
            "10100:000000000001" + new string('0', 32) + "02680000000200000000000000030000000000000004"
            + "FFFFFFFFFFFFFFFF020000000500"));
        Pin(OwnMessages.FileSettings, new() { Settings = [new() { Name = "n", Value = 2 }] },
            "10100:000002026E000000020000");
        Pin(OwnMessages.CommittedOffset, 258, "10000:0000000000000102");
        Pin(OwnMessages.RemovedTo, 258, "10000:0000000000000102");
        Pin(OwnMessages.Handover, new(), "10100:0000000100");
        Pin(OwnMessages.Handover, new() { GivesUp = true }, "10100:0000000101000101");
        Pin(OwnMessages.EndOfEligibility, true, "10101:01");
        Pin(OwnMessages.DirReport, new() { ThrottleTimeMs = 7 }, "10001:00050000000700000100");
        Pin(
            OwnMessages.LogReports, new() { Reports = [new()] },
            "10100:00000200000000000000000000000000000000000000000000000000"
            + "000000000000000000000000000000000000000000000000010000");
        Pin(OwnMessages.MirrorChange, new() { Owner = "m" }, "10200:000000026D00010101FFFFFFFFFFFFFFFF00010100");
        Pin(
            OwnMessages.MirrorChange.Response, new() { MetadataOffset = 7 },
            "10200:00000000000000000000000007FFFFFFFFFFFFFFFF010100");
        Pin(OwnMessages.WriteCheck, new() { ControllerEpoch = 7 }, "10100:0000FFFFFFFF000000070100");
        Pin(OwnMessages.CopyQuery, new() { MetadataOffset = 7 }, "10200:00000000000000000000070100");
        Pin(OwnMessages.CopyQuery.Response, new(), "10200:00000100");
        Pin(OwnMessages.Compare, new() { BrokerId = 7 }, "10300:000000000007" + new string('0', 118));
        Pin(OwnMessages.Compare.Response, new(), "10300:000001" + new string('0', 90) + "0100");
        PinOrigins();
        PinShares();
        Pin(OwnMessages.Restore, new() { RestoreId = "r" }, "10201:000000027200004E20010100");
        Pin(OwnMessages.Restore.Response, new() { ErrorMessage = "e" }, "10201:000000000265010100");
        Pin(OwnMessages.Outage, [], "10000:01");
        Pin(OwnMessages.Health, [], "10000:02");
        Pin(OwnMessages.NodeSample, [], "10000:03");
        Pin(OwnMessages.RestartCheck, [55], "10000:0437");
        Pin(OwnMessages.StopNotice, [55], "10000:0537");
        Pin(OwnMessages.Health.Response, [123, 125], "10000:7B7D");
        PinReports();
        Pin(OwnMessages.MirrorStatus, [123, 125], "10100:017B7D");
        Pin(OwnMessages.MirrorCommand, [123, 125], "10100:027B7D");
        Pin(OwnMessages.MirrorForward, [123, 125], "10100:037B7D");
        Pin(OwnMessages.MirrorCommand.Response, [123, 125], "10100:7B7D");
        PinTiers();
        Pin(OwnMessages.StrayBytes, 0, "10001:0000000000000000");
        Pin(
            OwnMessages.Verify, new() { RunId = 7, Topics = [new() { Name = "t", Partitions = [1] }] },
            "10100:0000000000000000000702027402000000010000");
        Pin(
            OwnMessages.Verify.Response, new() { IsDone = true, DoneBytes = 7, Findings = [new() { Kind = 2 }] },
            "10100:000000010000000000000007000000000000000002010000000002010000");
        Pin(OwnMessages.OfflinePartitions, new() { MaxPartitions = 7 }, "10100:0000000000070100");
        Pin(OwnMessages.UserRemoval, new() { User = "u" }, "10100:0000027500010101000000000101000000000000000000");
        Pin(OwnMessages.AcceptLoss, new() { Topic = "t", Executes = true }, "10101:00000274010100");
        Pin(OwnMessages.AcceptLoss.Response, new() { IsBusy = true }, "10101:0000010100");
        PinLogins();
        Pin(OwnMessages.GrowthConsent, true, "10000:01");
        Pin(OwnMessages.WritesDuringMoves, true, "10102:01");
        Pin(OwnMessages.WritesDuringMoves.Response, true, "10102:01");
        PinThoseOfCoordinators();

        Assert.Empty(OwnMessages.All.Except(_pinned));
    }

    [Fact]
    public void Pulse_WithALargeEpoch_HasItsReleasedBytes()
    {
        Pulse pulse = new(1, 0x2_8000_0003, -1, 1000, [4]) { Connected = [5, 6] };

        Assert.Equal(
            "10000:000000010000000280000003FFFFFFFF000003E800000004 10001:0000000500000006 10002:",
            TextOf(pulse.ToFields()));
        Assert.Equal(pulse.BrokerEpoch, Pulse.Read(pulse.ToFields())!.BrokerEpoch);
    }

    [Fact]
    public void Tags_OfOneCarrier_DoNotCollide() => Assert.All(OwnMessages.All, one =>
    {
        TaggedFields fields = new() { { one.Tag, new[] { one.Prefix ?? 0 } } };

        Assert.Single(OwnMessages.CarriedBy(one.Carrier), other => other.IsIn(fields));
        Assert.InRange(one.Tag, 10_000, int.MaxValue);
    });

    // A message that the list lacks would get no check of its right.
    [Fact]
    public void EveryMessage_IsInTheListAndInTheDocs() => Assert.All(typeof(OwnMessages).GetFields(), field =>
    {
        OwnMessage[] all = [.. field.GetValue(null) as IEnumerable<OwnMessage> ?? [(OwnMessage)field.GetValue(null)!]];
        OwnMessage one = all[0];
        string carriers = string.Join(", ", all.Select(each => each.Carrier));
        string row = $"| {field.Name} | {carriers} | {$"{one.Tag}/{one.Prefix}".TrimEnd('/')} | {one.Right} |";

        Assert.Empty(all.Except(OwnMessages.All));
        Assert.Contains(
            SourceTree.Lines("docs/internals/protocol.md"), line => line.StartsWith(row, StringComparison.Ordinal));
    });

    private static string TextOf(TaggedFields fields) =>
        string.Join(' ', fields.Select(field => $"{field.Tag}:{Convert.ToHexString(field.Data.Span)}"));

    private void PinReports()
    {
        Pin(OwnMessages.ClusterActivity, [123, 125], "10200:017B7D");
        Pin(OwnMessages.NodeActivity, [123, 125], "10200:027B7D");
        Pin(OwnMessages.ValidationTrial, [123, 125], "10200:037B7D");
        Pin(OwnMessages.ClusterReport, [], "10700:01");
        Pin(OwnMessages.NodeReport, [], "10700:02");
    }

    private void PinThoseOfCoordinators()
    {
        Pin(OwnMessages.AbortCondition, 5L, "10000:0000000000000005");
        Pin(OwnMessages.OffsetReset, true, "10000:01");
        Pin(OwnMessages.OffsetCopy, true, "10001:01");
        Pin(OwnMessages.CopiesOnly, true, "10002:01");
        Pin(OwnMessages.CommitActivity, true, "10000:01");
        Pin(
            OwnMessages.CommitActivity.Response, new OffsetActivity(1, 2, 3),
            "10000:000000000000000100000000000000020000000000000003");
    }

    [Fact]
    public void RestoredBatches_InAFrame_AreCopiedNeitherByTheSenderNorByTheReceiver()
    {
        byte[] batches = [.. Enumerable.Range(0, 10_000).Select(i => (byte)i)];
        using PooledBytes buffer = new();
        WriteTxnMarkersRequest request = RestoreRequests.Append("r", [new() { Batches = batches }], buffer);

        using EncodedFrame frame = EncodedFrame.Build(new RequestHeader(), 2, request, 1, RequestFrame.GatherThreshold);
        byte[] received = frame.ToArray()[(sizeof(int) + MessageCodec.SizeOf(new RequestHeader(), 2))..];
        WriteTxnMarkersRequest decoded = new();
        Assert.True(MessageCodec.TryDecode(received, 1, decoded, out _));
        ReadOnlySpan<byte> read = Assert.Single(OwnMessages.Restore.Read(decoded.UnknownTags)!.Appends).Batches.Span;

        Assert.Equal(batches, read.ToArray());
        Assert.True(frame[1].Span.Overlaps(buffer.WrittenSpan));
        Assert.True(read.Overlaps(received));
    }

    [Fact]
    public void OtherMessages_InAFrame_AreCopied()
    {
        TaggedFields fields = OwnMessages.Tiers.ToFields(new string('t', 10_000));

        using EncodedFrame frame = EncodedFrame.Build(
            new RequestHeader(), 2, new WriteTxnMarkersRequest { UnknownTags = fields }, 1, gatherThreshold: 1);

        Assert.Equal((1, frame.Length), (frame.SegmentCount, frame[0].Length));
    }

    private void PinLogins()
    {
        Pin(OwnMessages.UserLogins, new() { User = "u" }, "10100:0000027500000000000000000000000000000000000000000100");
        Pin(OwnMessages.Logout, new() { Owner = "o", SessionId = "s", StartMs = 7 },
            "10300:0000026F0273000000000000000700");
        Pin(OwnMessages.Logout.Response, 258, "10300:0000000000000102");
        Pin(OwnMessages.AwaitMetadata, [55], "10300:37");
        Pin(OwnMessages.RequestId, [55], "10301:37");
    }

    private void PinShares()
    {
        Pin(OwnMessages.ShareWriter, 258, "10000:0000000000000102");
        Pin(OwnMessages.ShareTruncation, 258, "10000:0000000000000102");
    }

    private void PinOrigins()
    {
        Pin(OwnMessages.CopyOrigin, true, "10200:01");
        Pin(OwnMessages.CopyOrigin.Response, new() { Clusters = ["c"] }, "10200:000001020263" + new string('0', 76));
        Pin(OwnMessages.Founding, new() { FoundedMs = 258 }, "10201:0000000000000000010200");
    }

    private void PinTiers()
    {
        Pin(OwnMessages.Tiers, OwnRequests.AllTopics, "10000:2A");
        Pin(
            OwnMessages.Tiers.Response, [new("t", 1, 2, 3, 4, 5, "e")],
            "10000:02740000000100000000000000020000000000000003000000000000000400000000000000050265");
        Pin(OwnMessages.TierIncarnation, true, "10150:01");
        Pin(OwnMessages.TierIncarnation.Response, "id", "10150:6964");
    }

    private void Pin<T>(OwnMessage<T> message, T value, string expected)
    {
        _pinned.Add(message);
        TaggedFields fields = message.ToFields(value);
        Assert.Equal(expected, TextOf(fields));
        Assert.Equal(expected, TextOf(message.ToFields(message.Read(fields)!)));
        Assert.Null(message.Read(null));

        Prng random = new(55);
        for (int i = 0; i < 200; i++)
        {
            byte[] bytes = fields[0].Data[..(1 + random.Below(fields[0].Data.Length))].ToArray();
            bytes[random.Below(bytes.Length)] = (byte)random.Below(256);
            _ = message.Read(new() { { message.Tag, bytes } });
        }
    }
}
