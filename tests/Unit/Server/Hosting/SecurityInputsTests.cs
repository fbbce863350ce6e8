using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class SecurityInputsTests
{
    [Fact]
    public void Check_IsRepeated_OnlyAfterAChangeOrAnExpiry()
    {
        (string file, DateTimeOffset now) = (Path.GetTempFileName(), DateTimeOffset.UnixEpoch);
        File.WriteAllText(file, "old");
        SecurityInputs passed =
            new(TestConfigs.Parse(TestConfigs.BrokerOnly), MetadataImage.Empty, VoterSet.FromEndpoints([]))
            {
                Expiry = now.AddDays(1),
            };
        KeyStores.NoteFiles(passed.Files, () => KeyStores.ReadText(file));
        SecurityInputs same =
            passed with { Config = TestConfigs.Parse(TestConfigs.BrokerOnly), Image = After(new NoOpRecord()) };

        Assert.True(passed.AreStill(same, now));
        Assert.False(passed.AreStill(same, now.AddDays(1)));
        Assert.False(passed.AreStill(same with { Image = After(new RegisterBrokerRecord { BrokerId = 9 }) }, now));
        File.WriteAllText(file, "new");
        Assert.False(passed.AreStill(same, now));
        File.Delete(file);
        Assert.False(passed.AreStill(same, now));
    }

    private static MetadataImage After(IMetadataRecord record)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(record);
        return delta.Apply(new(1, 1), 0);
    }
}
