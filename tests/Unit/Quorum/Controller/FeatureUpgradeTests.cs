using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>Upgrades of a cluster that has come from Kafka 3.9.</summary>
public sealed class FeatureUpgradeTests
{
    private const int Old = 5;
    private const int SessionMs = 9000;

    private readonly ControllerBench _bench = ControllerBench.WithBrokers(1, options => options with
    {
        BrokerSessionTimeoutMs = SessionMs,
        BootstrapRecords = Bootstrap.ForVersion(new MetadataVersion(21), new Dictionary<string, short>()),
    });

    private readonly UpdateFeaturesRequest _upgrade = new()
    {
        FeatureUpdates = [new() { Feature = MetadataVersion.FeatureName, MaxVersionLevel = 33, UpgradeType = 1 }],
    };

    [Theory]
    [InlineData(false, null, ErrorCode.None)]
    [InlineData(false, SessionMs, ErrorCode.None)]
    [InlineData(false, SessionMs - 1, ErrorCode.InvalidUpdateVersion)]
    [InlineData(true, null, ErrorCode.InvalidUpdateVersion)]
    public void Upgrade_OlderController_BlocksOnlyIfItVotesOrRuns(bool isVoter, int? silentMs, ErrorCode expected)
    {
        RegisterOld();
        _bench.Time.Advance(SessionMs);
        _bench.Quorum.Voters = VoterSet.FromIds(isVoter ? [1, Old] : [1]);
        _bench.Quorum.Observed[Old] = _bench.Time.NowMs - silentMs;
        Assert.Equal(expected, Upgrade());
    }

    [Fact]
    public void Upgrade_OlderControllerIsNowANewBroker_Succeeds()
    {
        RegisterOld();
        _bench.RegisterBroker(Old);
        _bench.Time.Advance(SessionMs);
        _bench.Quorum.Observed[Old] = _bench.Time.NowMs;
        Assert.Equal(ErrorCode.None, Upgrade());
    }

    [Theory]
    [InlineData(false, ErrorCode.None)]
    [InlineData(true, ErrorCode.InvalidUpdateVersion)]
    public async Task Upgrade_JustAfterAnElection_WaitsForObservers(bool fetches, ErrorCode expected)
    {
        RegisterOld();
        ValueTask<IApiMessage> response = _bench.Send(_upgrade, 2);
        Assert.False(response.IsCompleted);

        _bench.Time.Advance(SessionMs);
        _bench.Quorum.Observed[Old] = fetches ? _bench.Time.NowMs : null;
        _bench.Heartbeat(0);

        Assert.True(response.IsCompleted);
        Assert.Equal(expected, ((UpdateFeaturesResponse)await response).ErrorCode);
    }

    // KAFKA-16308
    [Fact]
    public void Upgrade_FeatureWithTheMetadataVersionThatItNeeds_AppliesBoth()
    {
        _upgrade.FeatureUpdates.Insert(
            0, new() { Feature = KnownFeatures.ElrVersion, MaxVersionLevel = 1, UpgradeType = 1 });
        _upgrade.FeatureUpdates[1].MaxVersionLevel = 22;
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Upgrade());

        _upgrade.FeatureUpdates[1].MaxVersionLevel = 33;
        Assert.Equal(ErrorCode.None, Upgrade());
        Assert.Equal(1, _bench.Image.Features.LevelOf(KnownFeatures.ElrVersion));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public void Upgrade_AnyRequestVersion_HasAResultForEachFeatureOnlyBeforeVersion2(short version, int results) =>
        Assert.Equal(results, _bench.Call<UpdateFeaturesResponse>(_upgrade, version).Results.Count);

    [Fact]
    public void Downgrade_ToAHigherLevel_IsRejected()
    {
        _upgrade.FeatureUpdates[0].UpgradeType = 2;

        Assert.EndsWith(
            "Can't downgrade to a newer version.", _bench.Call<UpdateFeaturesResponse>(_upgrade, 2).ErrorMessage);
    }

    [Theory]
    [InlineData(0, ErrorCode.None)]
    [InlineData(1, ErrorCode.InvalidUpdateVersion)]
    public void Update_OfAFeatureThatABrokerDoesNotKnow_IsAcceptedOnlyForLevelZero(short level, ErrorCode expected)
    {
        BrokerRegistrationRequest older = ControllerBench.Registration(2, 1);
        older.Features.RemoveAll(feature => feature.Name == KnownFeatures.ShareVersion);
        _bench.Call<BrokerRegistrationResponse>(older, 4);
        _upgrade.FeatureUpdates[0].Feature = KnownFeatures.ShareVersion;
        _upgrade.FeatureUpdates[0].MaxVersionLevel = level;

        Assert.Equal(expected, Upgrade());
    }

    [Fact]
    public void Upgrade_OfKRaftVersionAndAnotherFeature_AppliesBoth()
    {
        _upgrade.FeatureUpdates.Add(
            new() { Feature = KnownFeatures.KRaftVersion, MaxVersionLevel = 1, UpgradeType = 1 });

        Assert.Equal(ErrorCode.None, Upgrade());
        Assert.Equal((1, 33), (_bench.Quorum.KRaftVersion, _bench.Image.Features.MetadataVersion.Level));
    }

    [Fact]
    public void Upgrade_ToElr_ReplacesABrokersOwnMinInsyncReplicasByAClusterDefault()
    {
        const string Key = "min.insync.replicas";
        _bench.Inherit(new ConfigRecord { ResourceType = 4, ResourceName = "0", Name = Key, Value = "3" });
        _upgrade.FeatureUpdates.Add(new() { Feature = KnownFeatures.ElrVersion, MaxVersionLevel = 1, UpgradeType = 1 });

        Assert.Equal(ErrorCode.None, Upgrade());

        Assert.Empty(_bench.Image.Configs.For(ConfigResource.Broker(0)));
        Assert.Equal("2", _bench.Image.Configs.For(ConfigResource.DefaultBroker)[Key]);
    }

    private ErrorCode Upgrade() => _bench.Call<UpdateFeaturesResponse>(_upgrade, 2).ErrorCode;

    private void RegisterOld() => _bench.Call<ControllerRegistrationResponse>(new ControllerRegistrationRequest
    {
        ControllerId = Old,
        Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = 9093 }],
        Features = [new() { Name = MetadataVersion.FeatureName, MinSupportedVersion = 1, MaxSupportedVersion = 21 }],
    });
}
