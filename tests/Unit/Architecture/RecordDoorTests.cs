using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using KRaftSharp.Log;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Keeps the knowledge of where a partition's records lie in one type.</summary>
public sealed class RecordDoorTests
{
    private static readonly string[] Reads =
    [
        nameof(PartitionLog.Read), nameof(PartitionLog.Locate), nameof(PartitionLog.AbortedTransactions),
        nameof(PartitionLog.FindOffsetByTimestamp), nameof(PartitionLog.FindMaxTimestamp),
        nameof(PartitionLog.ReadChecked),
    ];

    /// <summary>A coordinator's load and a move between directories need the local log itself.</summary>
    [Fact]
    public void Broker_ReadsRecordsForUsersOnlyInPartitionReader() =>
        Assert.Equal(["PartitionReader", "ReplicaMove", "ShardLoader"], Readers("KRaftSharp.Broker"));

    [Theory]
    [InlineData("Mirror")]
    [InlineData("Tiering")]
    [InlineData("Operations")]
    [InlineData("Backup")]
    [InlineData("Server")]
    public void OtherProjects_ReadNoLog(string project) => Assert.Empty(Readers($"KRaftSharp.{project}"));

    /// <summary>Lists the types that call a reading method. The compiled code shows these also behind <c>var</c>.
    /// </summary>
    private static string[] Readers(string assembly)
    {
        using PEReader file = new(File.OpenRead(Assembly.Load(assembly).Location));
        MetadataReader metadata = file.GetMetadataReader();
        byte[][] tokens =
        [
            .. from handle in metadata.MemberReferences
               where IsRead(metadata, metadata.GetMemberReference(handle))
               select BitConverter.GetBytes(MetadataTokens.GetToken(handle)),
        ];
        IEnumerable<string> readers =
            from method in metadata.MethodDefinitions.Select(metadata.GetMethodDefinition)
            where method.RelativeVirtualAddress != 0
            let code = file.GetMethodBody(method.RelativeVirtualAddress).GetILBytes()
            where tokens.Any(token => code.AsSpan().IndexOf(token) >= 0)
            select OutermostName(metadata, metadata.GetTypeDefinition(method.GetDeclaringType()));
        return [.. readers.Distinct().Order(StringComparer.Ordinal)];
    }

    private static bool IsRead(MetadataReader metadata, MemberReference member)
    {
        if (member.Parent.Kind != HandleKind.TypeReference)
        {
            return false;
        }

        string name = metadata.GetString(member.Name);
        return metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name) switch
        {
            nameof(PartitionLog) => Reads.Contains(name),
            nameof(LogChunks) => name is ".ctor" or nameof(LogChunks.EstimateBytes),
            _ => false,
        };
    }

    private static string OutermostName(MetadataReader metadata, TypeDefinition type) => type.IsNested
        ? OutermostName(metadata, metadata.GetTypeDefinition(type.GetDeclaringType()))
        : metadata.GetString(type.Name);
}
