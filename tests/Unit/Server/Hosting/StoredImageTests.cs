using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing.Storage;
using KRaftSharp.Tests.Unit.Broker;
using MetadataImage = KRaftSharp.Quorum.Metadata.MetadataImage;
using StoredImage = KRaftSharp.Quorum.Metadata.StoredImage;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

/// <summary>The settings and users that a start reads from the node's own metadata.</summary>
public sealed class StoredImageTests
{
    private const string Folder = $"/a/{DirectoryNames.MetadataLog}";

    private readonly ManualCluster _cluster = new(
        "metadata.log.max.record.bytes.between.snapshots=700", "internal.metadata.log.segment.bytes=1500");

    private readonly Prng _random = new(1);

    private MemoryStorage Disk => _cluster.Disks[1];

    [Fact]
    public void Read_AfterEachChange_EqualsTheNodesImageAcrossSnapshotsAndSegments()
    {
        for (int step = 0; step < 60; step++)
        {
            Change(step);

            (MetadataImage stored, MetadataImage live) = (Read(), _cluster.Nodes[1].Image);
            Assert.Equal(live.Configs, stored.Configs);
            Assert.Equal(live.Scram, stored.Scram);
            Assert.InRange(stored.Provenance.EndOffset, live.Provenance.EndOffset, long.MaxValue);
            Assert.Empty(stored.Cluster.Brokers);
        }

        Assert.InRange(FilesOf(".log").Length, 2, int.MaxValue);
        Assert.InRange(FilesOf(".checkpoint").Length, 1, int.MaxValue);
    }

    [Fact]
    public void Read_CorruptOrTruncatedFile_GivesAStateThatTheNodeHad()
    {
        List<MetadataImage> states = [MetadataImage.Empty, Read()];
        for (int step = 0; step < 20; step++)
        {
            Change(step);
            states.Add(Read());
        }

        string[] files = [FilesOf(".log")[^1], FilesOf(".checkpoint")[^1]];
        for (int round = 0; round < 300; round++)
        {
            string path = $"{Folder}/{files[round % 2]}";
            byte[] intact = Disk.ReadAllBytes(path);
            (byte[] changed, int at) = ([.. intact], _random.Below(intact.Length));
            changed[at] ^= (byte)(1 + _random.Below(255));
            Disk.WriteAtomically(path, round % 3 == 0 ? changed.AsSpan(0, at) : changed);

            MetadataImage read = Read();

            // An older snapshot and the log make up for the newest snapshot.
            Assert.Contains(
                round % 2 == 0 ? states : states[^1..],
                state => state.Configs == read.Configs && state.Scram == read.Scram);
            Disk.WriteAtomically(path, intact);
        }
    }

    private MetadataImage Read() => StoredImage.ReadConfigsAndUsers(Disk, "/a");

    private string[] FilesOf(string extension) =>
        [.. Disk.ListFiles(Folder).Where(name => name.EndsWith(extension, StringComparison.Ordinal))];

    private void Change(int step)
    {
        (string user, bool deletes) = ($"user{_random.Below(3)}", _random.Below(3) == 0);
        if (_random.Below(2) == 0)
        {
            AlterUserScramCredentialsRequest request = deletes
                ? new() { Deletions = [new() { Name = user, Mechanism = 1 }] }
                : new()
                {
                    Upsertions =
                    [
                        new()
                        {
                            Name = user, Mechanism = 1, Iterations = 4096, Salt = new byte[] { (byte)step },
                            SaltedPassword = new byte[] { 1 },
                        },
                    ],
                };
            _cluster.Call<AlterUserScramCredentialsResponse>(request);
        }
        else
        {
            ConfigResource resource = _random.Below(2) == 0 ? ConfigResource.Broker(1) : ConfigResource.AllBrokers;
            ConfigChange change =
                deletes ? ConfigChange.Delete("log.roll.ms") : ConfigChange.Set("log.roll.ms", $"{step + 1000}");
            Assert.Equal(ErrorCode.None, _cluster.Call<IncrementalAlterConfigsResponse>(
                ConfigAdmin.AlterRequest([(resource, [change])], validateOnly: false)).Responses[0].ErrorCode);
        }

        _cluster.Advance(10);
    }
}
