using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-groups</c> (KIP-1043).</summary>
internal sealed class GroupsTool : KafkaCommand
{
    public override string Syntax => $"""
        This tool helps to list groups of all types.
        {ServerSyntax}
        --list  List the groups
        --group-type TYPE  Only classic, consumer, share or streams groups
        --protocol NAME  Only groups with this protocol type
        --consumer  Only consumer groups, of both protocols
        --share  Only share groups
        --streams  Only streams groups
        """;

    protected override string ErrorPrefix => "Error while executing groups command : ";

    protected override async Task RunAsync()
    {
        Args.Action("list");
        GroupType? type = Args["group-type"] switch
        {
            { } name => KafkaText.Member<GroupType>(name) ?? GroupType.Unknown,
            null when Args.Has("share") => GroupType.Share,
            null => Args.Has("streams") ? GroupType.Streams : null,
        };
        Check(type != GroupType.Unknown, "--group-type must be a valid group type.");
        Args.Exclusive("consumer", "share", "streams", "group-type");
        Args.Exclusive("consumer", "share", "streams", "protocol");
        Print(new TextTable<GroupListing>((await ListGroupsAsync()).Where(group =>
                group.Type == (type ?? group.Type) && group.Protocol == (Args["protocol"] ?? group.Protocol)
                && (!Args.Has("consumer") || group.Protocol is "consumer" or "")))
            .Add("GROUP", one => one.Id).Add("TYPE", one => one.Type).Add("PROTOCOL", one => one.Protocol).Spaced);
    }
}
