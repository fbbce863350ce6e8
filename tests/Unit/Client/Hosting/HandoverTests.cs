using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

public sealed class HandoverTests
{
    private const string Prefix = "kraftsharp-finished-2:";
    private const string PrefixWithKeys = "kraftsharp-finished-3:";

    [Fact]
    public void Metadata_OfTwoGaps_HasItsStoredForm() => Assert.Equal(
        Prefix + "5,499,1993309423525649033,1,2,2,490",
        FinishedOffsets.Between(5, At(499), [9, 5, 8, 500], "g").Format(5, 4096));

    [Fact]
    public void Metadata_OfAWaitingKey_HasItsStoredForm()
    {
        ConsumerRecord[] unfinished = [At(5), .. Enumerable.Range(10, 700).Select(offset => Keyed(2 * offset, "a"))];

        string text = FinishedOffsets.BetweenByKey(5, At(1999), unfinished, "g").Format(5, 4096);

        long fingerprint = FinishedOffsets.FingerprintOf(At(1999), "g");
        Assert.Equal($"{PrefixWithKeys}1426945110,15/5,1999,{fingerprint},1,1994", text);
    }

    [Theory]
    [InlineData("")]
    [InlineData(PrefixWithKeys + "5,9,0,1,4")]
    [InlineData(PrefixWithKeys + "/5,9,0,1,4")]
    [InlineData(PrefixWithKeys + "7/5,9,0,1,4")]
    [InlineData(PrefixWithKeys + "7,x/5,9,0,1,4")]
    [InlineData(PrefixWithKeys + "7,0,7,1/5,9,0,1,4")]
    [InlineData(PrefixWithKeys + "7,9223372036854775807/5,9,0,1,4")]
    [InlineData(PrefixWithKeys + "7,0/4,9,0,1,4")]
    [InlineData("5,9,0,1,4")]
    [InlineData("kraftsharp-finished-1:5,9,0,1,4")]
    [InlineData(Prefix + "4,9,0,1,4")]
    [InlineData(Prefix + "5,9,0,1,5")]
    [InlineData(Prefix + "5,9,0,1")]
    [InlineData(Prefix + "5,9,0,-1,4")]
    [InlineData(Prefix + "5,9,0,9223372036854775807,9223372036854775807")]
    public void Parse_ForeignMovedOrInvalid_GivesNothing(string text) =>
        Assert.Null(FinishedOffsets.Parse(new(5, text)));

    [Fact]
    public void Parse_MutatedText_GivesNothingOrAscendingRunsUpToTheAnchor()
    {
        Random random = new(1);
        string[] pieces = ["", ",", ",0", "7", "-", " ", "\0", "\ud800", $",{long.MaxValue}", $",{long.MaxValue - 1}"];
        for (int round = 0; round < 50_000; round++)
        {
            string text = "5,499,77,1,2,2,40,3,100";
            for (int edits = random.Next(4); edits >= 0; edits--)
            {
                int at = random.Next(text.Length - 2);
                text = text.Remove(at, random.Next(4)).Insert(at, pieces[random.Next(pieces.Length)]);
            }

            if (FinishedOffsets.Parse(new(5, Prefix + text)) is { } list)
            {
                long[] bounds = [5, .. list.Runs.SelectMany(run => new[] { run.Start, run.End }), list.Anchor + 1];
                Assert.Equal(bounds.Order(), bounds);
            }
        }
    }

    [Theory]
    [InlineData(4096, false)]
    [InlineData(70, true)]
    public void Owners_EachFinishSomeRecords_SkipOnlyFinishedOnes(int maxLength, bool repeats)
    {
        Random random = new(1);
        HashSet<long> finished = [];
        (long commit, string metadata, bool hasRepeated) = (0, "", false);
        for (int owner = 0; owner < 1000; owner++)
        {
            Handover handover = new();
            if (FinishedOffsets.Parse(new(commit, metadata)) is { } list)
            {
                handover.Inherit(list, commit, epoch: 0);
            }

            List<long> unfinished = [];
            ConsumerRecord? last = null;
            long position = commit + random.Next(100);
            for (long offset = commit; offset < position; offset++)
            {
                if (handover.Skips(At(offset)))
                {
                    Assert.Contains(offset, finished);
                }
                else if (random.Next(3) == 0)
                {
                    unfinished.Add(offset);
                }
                else
                {
                    hasRepeated |= !finished.Add(offset);
                    last = At(offset);
                }
            }

            commit = unfinished.FirstOrDefault(position);
            metadata = handover.MetadataFor(
                commit, last is null ? null : FinishedOffsets.Between(commit, last, unfinished, "g"), maxLength);
            Assert.InRange(metadata.Length, 0, maxLength);
        }

        Assert.Equal(repeats, hasRepeated);
    }

    [Theory]
    [InlineData(4096, false)]
    [InlineData(90, true)]
    public void Owners_LeaveWaitingKeys_SkipOnlyFinishedRecords(int maxLength, bool repeats)
    {
        Random random = new(1);
        HashSet<long> finished = [];
        (long commit, string metadata, bool hasRepeated) = (0, "", false);
        for (int owner = 0; owner < 100; owner++)
        {
            Handover handover = new();
            if (FinishedOffsets.Parse(new(commit, metadata)) is { } list)
            {
                handover.Inherit(list, commit, epoch: 0);
            }

            long[] waitsFrom = [.. Enumerable.Range(0, 7).Select(_ => commit + random.Next(-1000, 12_000))];
            List<ConsumerRecord> unfinished = [];
            ConsumerRecord? last = null;
            long position = commit + random.Next(6000);
            for (long offset = commit; offset < position; offset++)
            {
                ConsumerRecord record = Keyed(offset, $"{offset % 7}");
                if (handover.Skips(record))
                {
                    Assert.Contains(offset, finished);
                }
                else if (offset >= waitsFrom[offset % 7])
                {
                    unfinished.Add(record);
                }
                else
                {
                    hasRepeated |= !finished.Add(offset);
                    last = record;
                }
            }

            commit = unfinished.FirstOrDefault()?.Offset ?? position;
            metadata = handover.MetadataFor(
                commit, last is null ? null : FinishedOffsets.BetweenByKey(commit, last, unfinished, "g"), maxLength);
            Assert.InRange(metadata.Length, 0, maxLength);
        }

        Assert.Equal(repeats, hasRepeated);
    }

    [Theory]
    [InlineData(6, 0)]
    [InlineData(7, 1)]
    public void Log_GoesBackOrHasALaterLeader_NothingMoreIsSkipped(long offset, int epoch)
    {
        Handover handover = new();
        handover.Inherit(FinishedOffsets.Between(5, At(9), [5], "g"), commit: 5, epoch: 0);
        Assert.True(handover.Skips(At(6)));

        Assert.False(handover.Skips(At(offset, epoch)));
        Assert.False(handover.Skips(At(8)));
        Assert.Empty(handover.MetadataFor(5, own: null, 4096));
    }

    [Fact]
    public void Log_GoesBackUnderTheFirstOwner_NothingIsHandedOver()
    {
        Handover handover = new();
        handover.MarkTaken(At(9));

        Assert.False(handover.Skips(At(7)));
        Assert.Empty(handover.MetadataFor(5, FinishedOffsets.Between(5, At(9), [5], "g"), 4096));
    }

    private static ConsumerRecord Keyed(long offset, string key) => new("t", 0, offset, Encoding.UTF8.GetBytes(key));

    private static ConsumerRecord At(long offset, int epoch = 0) =>
        new(new("t", 0), new RecordView { Offset = offset }, epoch);
}
