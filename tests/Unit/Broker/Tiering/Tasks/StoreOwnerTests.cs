using System.Text;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tiering.Ownership;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>A cluster changes its store only while the newest token there is its own.</summary>
public sealed class StoreOwnerTests : TieredCase
{
    private const string Code = "remote-store-foreign";

    // Longer than the barrier of a deletion, and than the wait for the first sweep.
    private const int LongMs = 10_000;

    private OwnObjects Own => new(Cluster.Store, "");

    private string[] TokenKeys =>
        [.. Cluster.Store.Entries.Select(static entry => entry.Key).Where(key => Own.TokenOf(key) is not null)];

    private long Progress =>
        new OwnerTokens(Cluster.Store, Own).ListAsync(default) is { IsCompletedSuccessfully: true } listing
            ? listing.Result.Progress
            : throw new InvalidOperationException("the store in memory has waited");

    private OwnerToken Newest => Own.TokenOf(TokenKeys[^1])!;

    [Theory]
    [InlineData("topic")]
    [InlineData("retention")]
    [InlineData("switch")]
    [Trait("Category", "Slow")]
    public void Store_HasATokenOfOtherMetadata_IsChangedOnlyAfterATakeover(string deletion)
    {
        Fill();
        Cluster.Store[RemoteDeletionTests.KeyOf(Orders.Name, LeaderLog.TopicId, 0, ObjectNames.Log)] = [1];
        PlantForeign();
        Cluster.AdvanceUntil(() => Causes(Code).Length == 3);
        ObjectEntry[] before = [.. Cluster.Store.Entries];

        Write(PerSegment);
        Delete(deletion);
        Cluster.Advance(LongMs);
        Assert.Equal(before, Cluster.Store.Entries);

        Plant(OwnerToken.Takeover(Newest, [IncarnationOf(2)]));
        Cluster.AdvanceUntil(() => Causes(Code).Length == 0 && Objects.Count <= 1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void EarlierToken_AfterALeaderChange_IsContinuedUnlessTheCatalogLacksItsProgress(int unknownRecords)
    {
        Fill();
        Move(2, 1, 3);
        Write(PerSegment);
        AwaitTiered();
        Cluster.Advance(2 * RoundMs);
        Plant(new(0, Newest.Number + 10, "former") { IntervalMs = RoundMs, Progress = Progress + unknownRecords });
        Cluster.Advance(RoundMs);
        ObjectEntry[] before = [.. Cluster.Store.Entries];

        Write(PerSegment);
        Delete("topic");
        Cluster.Advance(LongMs);

        Assert.Equal(3 * unknownRecords, Causes(Code).Length);
        Assert.Equal(unknownRecords == 0 ? [] : before, unknownRecords == 0 ? Objects : Cluster.Store.Entries);
    }

    [Theory]
    [InlineData("has a segment that this cluster does not know")]
    [InlineData("lacks 1 segment(s)")]
    [InlineData(null)]
    public void EarlierToken_IsUnknownWithLessProgress_IsContinuedOnlyIfTheSegmentsAgree(string? evidence)
    {
        Fill();
        string[] keys = [.. Cluster.Store.Entries.Select(static entry => entry.Key)
            .Where(static key => ObjectNames.TryParse(key, "", out ObjectName name) && name.StartOffset == 0)];
        Plant(new(0, Newest.Number + 10, "former") { IntervalMs = RoundMs });
        if (evidence is ['l', ..])
        {
            Array.ForEach(keys, key => Cluster.Store[key] = null);
        }
        else
        {
            // Without its manifest, it is the rest of a failed upload.
            string kind = evidence is null ? ObjectNames.Log : ObjectNames.Manifest;
            Cluster.Store[RemoteDeletionTests.KeyOf(Orders.Name, LeaderLog.TopicId, 0, kind)] = [1];
        }

        Cluster.Advance(10 * RoundMs);

        Assert.Equal((evidence is null ? 0 : 3, evidence is null), (Causes(Code).Length, Newest.Writer != "former"));
        Assert.All(Causes(Code), cause => Assert.Contains(evidence!, cause));
    }

    [Fact]
    public void Volume_ReturnsOverAMountPointThatWasTakenOver_ItsMissingCopiesAreNamedAtOnce()
    {
        Fill();
        Cluster.Advance(25 * RoundMs); // past the first regular comparison
        Dictionary<string, byte[]?> volume = Unmount();
        Cluster.AdvanceUntil(() => Causes("remote-store-empty").Length == 3);
        Plant(OwnerToken.Takeover(null, [IncarnationOf(2)]));
        Write(PerSegment);
        AwaitTiered();

        Unmount();
        volume.ToList().ForEach(one => Cluster.Store[one.Key] = one.Value);
        Cluster.Advance(4 * RoundMs);

        Assert.Contains($"offsets {2 * PerSegment} and", Assert.Single(Causes("remote-copies-missing")));
    }

    [Fact]
    public void Store_GoesBackToAnOlderCopyWhileTheBrokersRun_ItsMissingCopiesAreNamedAtOnce()
    {
        Fill();
        Cluster.Advance(25 * RoundMs); // past the first regular comparison
        Dictionary<string, byte[]?> older =
            Cluster.Store.Entries.ToDictionary(entry => entry.Key, entry => Cluster.Store[entry.Key]);
        Write(PerSegment);
        AwaitTiered();
        Cluster.Advance(4 * RoundMs);

        Unmount();
        older.ToList().ForEach(one => Cluster.Store[one.Key] = one.Value);
        Cluster.Advance(4 * RoundMs);

        Assert.Contains($"offsets {2 * PerSegment} and", Assert.Single(Causes("remote-copies-missing")));
    }

    [Fact]
    public void Upload_BeforeItsFirstObject_ShowsItsRecordInTheStore()
    {
        Create();
        List<long> shown = [];
        Faults.Before = (call, key) =>
        {
            if (call == StoreCall.Write && key.EndsWith(ObjectNames.Log, StringComparison.Ordinal))
            {
                shown.Add(Progress);
            }

            return Task.CompletedTask;
        };

        Write((2 * PerSegment) + 1);
        AwaitTiered();
        Cluster.Advance(3 * RoundMs);

        // Each copy has two records. The tokens have replaced the notices.
        Assert.Equal([1, 3, 4], [.. shown, Progress]);
        Assert.Equal(
            TokenKeys.Length,
            Cluster.Store.Entries.Count(entry => entry.Key.StartsWith(Own.Tokens, StringComparison.Ordinal)));
    }

    [Fact]
    public void Owner_ChangesBetweenTheRoundAndADeletion_NothingIsDeleted()
    {
        Fill();
        Faults.Before = (call, key) =>
        {
            // The leader describes its new start just before it deletes.
            if (call == StoreCall.Write && LogDescription.TryParse(Cluster.Store[key]) is not null
                && LeaderLog.LogStartOffset > 0)
            {
                PlantForeign();
            }

            return Task.CompletedTask;
        };

        Delete("retention");
        Cluster.AdvanceUntil(() => Causes(Code).Length == 3);

        Assert.Equal(6, Objects.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Store_OfAReleaseWithoutTokens_IsClaimedUnlessOtherMetadataHasDescribedIt(bool isOwn)
    {
        Fill();
        string key = Own.DescriptionOf(new(Orders.Name, LeaderLog.TopicId, 0));
        LogDescription stored = LogDescription.TryParse(Cluster.Store[key])!;
        Cluster.Store[key] = (isOwn ? stored : stored with { BrokerEpochs = [] }).ToBytes();

        Array.ForEach(TokenKeys, token => Cluster.Store[token] = null);
        Cluster.Advance(3 * RoundMs);

        Assert.Equal((isOwn, !isOwn), (TokenKeys.Length > 0, Causes(Code).Length > 0));
    }

    [Theory]
    [InlineData("the store is back")]
    [InlineData("takeover")]
    [InlineData("the topic is deleted")]
    public void Store_HasNoTokenAndNoneOfTheCopies_IsNotClaimed(string end)
    {
        const string Empty = "remote-store-empty";
        Fill();
        Dictionary<string, byte[]?> hidden = Unmount();
        Cluster.AdvanceUntil(() => Causes(Empty).Length == 3);

        Write(PerSegment);
        Cluster.Advance(10 * RoundMs);
        Assert.Equal((0, 0, 2 * PerSegment), (TokenKeys.Length, Objects.Count, LeaderLog.LocalStartOffset));

        if (end == "the topic is deleted")
        {
            DeleteTopic();
            Cluster.AdvanceUntil(() => TokenKeys.Length > 0);
        }
        else if (end == "takeover")
        {
            Plant(OwnerToken.Takeover(null, [IncarnationOf(2)]));
            AwaitTiered();
        }
        else
        {
            hidden.ToList().ForEach(one => Cluster.Store[one.Key] = one.Value);
            AwaitTiered();
            AssertReadsBack();
        }

        Cluster.AdvanceUntil(() => Causes(Empty).Length == 0);
    }

    [Fact]
    public void Store_ForbidsOverwritesAndConditionalWrites_StaysOwnedWithFewTokens()
    {
        Fill();
        Faults.Before = (call, key) =>
            call == StoreCall.Create || (call == StoreCall.Write && Cluster.Store[key] is not null)
                ? throw StoreErrors.Of(ObjectStoreError.Locked, Cluster.Store, "write", key)
                : Task.CompletedTask;
        long number = Newest.Number;

        Write(PerSegment);
        AwaitTiered();
        Cluster.Advance(10 * RoundMs);

        Assert.InRange(Newest.Number - number, 10, long.MaxValue);
        Assert.InRange(TokenKeys.Length, 1, 3);
    }

    [Fact]
    public void Store_IsFullAndHasAnEarlierToken_RetentionStillMakesRoom()
    {
        Fill();
        Faults.Before = (call, key) => call == StoreCall.Write
            ? throw StoreErrors.Of(ObjectStoreError.Full, Cluster.Store, "write", key)
            : Task.CompletedTask;
        Plant(new OwnerToken(0, Newest.Number + 1, "former") { IntervalMs = RoundMs });

        Delete("retention");

        Cluster.AdvanceUntil(() => Objects.Count == 0);
    }

    [Theory]
    [InlineData(7, 0, false, false, nameof(Standing.Earlier))]
    [InlineData(8, 0, false, false, nameof(Standing.Foreign))]
    [InlineData(8, 0, true, false, nameof(Standing.Earlier))] // the metadata was recovered
    [InlineData(7, 1, false, false, nameof(Standing.Foreign))] // a cluster with less metadata has taken over
    [InlineData(7, 0, false, true, nameof(Standing.Foreign))] // a clone has restarted
    public void Token_LacksTheBroker_IsJudgedByItsMetadataAndThePast(
        long metadataEnd, long term, bool isRemembered, bool wasRefused, string expected)
    {
        OwnerToken token = new(term, 5, "other") { MetadataEnd = metadataEnd, Incarnations = ["other"] };
        Recollection past = wasRefused ? Recollection.Refused : new(false, [isRemembered ? token : new(0, 1, "old")]);

        Assert.Equal(expected, $"{OwnerRule.Judge(token, new("own", 7, 100, ["own"]), past)}");
    }

    [Fact]
    public void Token_HasItsReleasedForm()
    {
        OwnerToken token = new(1, 2, "w") { MetadataEnd = 3, IntervalMs = 4, Incarnations = ["w", "x"], Progress = 5 };

        Assert.Equal("000000000000000001.000000000000000002.w", token.Name);
        Assert.Equal("3\n4\nw x\n5\n"u8.ToArray(), OwnerToken.Named(token.Name)!.With(token.ToBytes()).ToBytes());
        Assert.Equal("o", token.With((token with { Origin = "o" }).ToBytes()).Origin);
        Assert.Empty(OwnerToken.Named(token.Name)!.With("3\n"u8).Incarnations);
    }

    [Fact]
    public async Task Listing_OfDamagedNamesAndTokens_ShowsNoProgressThatNobodyWrote()
    {
        string[] pieces = ["upload", ".", ".", "\n", "\n", "-", "7", " ", "x", new string('9', 19)];
        Prng random = new(1);
        for (int run = 0; run < 2000; run++)
        {
            MemoryStore store = new(new ManualTime());
            OwnObjects own = new(store, "");
            store[$"{own.Tokens}upload.{Text()}"] = [];
            store[own.Tokens + new OwnerToken(0, 1, "w").Name] = Encoding.UTF8.GetBytes($"1\n1\n{Text()}");

            TokenListing listing = await new OwnerTokens(store, own).ListAsync(TestContext.Current.CancellationToken);

            Assert.Matches("^(0|7+)$", $"{listing.Progress}");
        }

        string Text() => string.Concat(Enumerable.Range(0, 5).Select(_ => pieces[random.Below(pieces.Length)]));
    }

    private void Fill()
    {
        Create();
        Write((2 * PerSegment) + 1);
        AwaitTiered();
    }

    private Dictionary<string, byte[]?> Unmount()
    {
        Dictionary<string, byte[]?> hidden = Cluster.Store.Entries.ToDictionary(
            static entry => entry.Key, entry => Cluster.Store[entry.Key]);
        hidden.Keys.ToList().ForEach(key => Cluster.Store[key] = null);
        return hidden;
    }

    private void Delete(string deletion)
    {
        if (deletion == "topic")
        {
            DeleteTopic();
            return;
        }

        Configure(deletion == "retention"
            ? ["retention.bytes=1"]
            : ["remote.storage.enable=false", "remote.log.delete.on.disable=true"]);
    }

    private string IncarnationOf(int node) => OwnMessages.TierIncarnation.Response.Read(
        Cluster.Call<DescribeLogDirsResponse>(OwnRequests.TierIncarnation(), node: node).UnknownTags)!;

    private void PlantForeign() => Plant(new OwnerToken(0, Newest.Number + 10, "original")
    {
        MetadataEnd = Cluster.Nodes[0].Image.Provenance.EndOffset,
        Incarnations = ["original"],
    });

    private void Plant(OwnerToken token) => Cluster.Store[Own.Tokens + token.Name] = token.ToBytes();
}
