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

    private ErrorCode Upgrade() => _bench.Call<UpdateFeaturesResponse>(_upgrade, 2).ErrorCode;

    private void RegisterOld() => _bench.Call<ControllerRegistrationResponse>(new ControllerRegistrationRequest
    {
        ControllerId = Old,
        Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = 9093 }],
        Features = [new() { Name = MetadataVersion.FeatureName, MinSupportedVersion = 1, MaxSupportedVersion = 21 }],
    });
}
