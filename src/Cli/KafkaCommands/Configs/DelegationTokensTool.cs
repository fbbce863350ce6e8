using System.Globalization;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-delegation-tokens</c>.</summary>
internal sealed class DelegationTokensTool : KafkaCommand
{
    private const string Owner = "owner-principal";
    private const string Renewer = "renewer-principal";
    private const string Lifetime = "max-life-time-period";
    private const string RenewPeriod = "renew-time-period";
    private const string ExpiryPeriod = "expiry-time-period";
    private const string Hmac = "hmac";

    public override string Syntax => $"""
        This tool helps to create, renew, expire, or describe delegation tokens.
        --bootstrap-server SERVERS  Comma-separated brokers as host:port; needed for each action
        --command-config FILE  Client properties with credentials; needed for each action
        --create  Create a token
        --renew  Extend the expiry time of a token
        --expire  Expire a token
        --describe  Show the tokens of the given principals, or all that the user may see
        --{Owner} [PRINCIPAL]  The owner, such as User:alice; repeatable with --describe
        --{Renewer} [PRINCIPAL]  A principal that may renew the new token; repeatable
        --{Lifetime} [MS]  The lifetime of the new token; -1 for the broker's limit
        --{RenewPeriod} [MS]  The time until the renewed token expires; -1 for the broker's default
        --{ExpiryPeriod} [MS]  The time until the token expires; -1 for now
        --{Hmac} [BASE64]  The secret of the token to renew or expire
        """;

    protected override Task RunAsync()
    {
        Check(
            Args.Count("create", "renew", "expire", "describe") == 1,
            "Command must include exactly one action: --create, --renew, --expire or --describe");
        Args.Require("bootstrap-server", "command-config");
        return Args.OneOf("create", "renew", "expire", "describe") switch
        {
            "create" => CreateAsync(),
            "renew" => RenewAsync(),
            "expire" => ExpireAsync(),
            _ => DescribeAsync(),
        };
    }

    private static string Date(long timestampMs) => timestampMs > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        ? "9999-12-31T23:59"
        : DateTimeOffset.FromUnixTimeMilliseconds(timestampMs).ToLocalTime()
            .ToString("yyyy-MM-dd'T'HH:mm", CultureInfo.InvariantCulture);

    private static TimeSpan Period(long ms) => new(long.CreateSaturating((Int128)ms * TimeSpan.TicksPerMillisecond));

    private static string Row(params string[] cells) =>
        cells.Zip([15, 30, 15, 15, 25, 15, 15, 15], (cell, width) => cell.PadRight(width)).Joined(" ");

    private async Task CreateAsync()
    {
        Args.Require(Lifetime);
        Args.Exclude("create", Hmac, RenewPeriod, ExpiryPeriod);
        (KafkaPrincipal[] renewers, long lifetimeMs) = (Principals(Renewer), Args.Number<long>(Lifetime)!.Value);
        Print($"Calling create token operation with renewers :[{renewers.Joined(", ")}] , {Lifetime} :{lifetimeMs}");
        DelegationToken token = await Admin.Tokens.CreateAsync(
            renewers, Period(lifetimeMs), Principals(Owner) is [var owner, ..] ? owner : null);
        Print($"Created delegation token with tokenId : {token.Id}");
        PrintTable([token]);
    }

    private async Task RenewAsync()
    {
        Args.Require(Hmac, RenewPeriod);
        Args.Exclude("renew", Renewer, Lifetime, ExpiryPeriod, Owner);
        long periodMs = Args.Number<long>(RenewPeriod)!.Value;
        Print($"Calling renew token operation with hmac :{Args[Hmac]} , {RenewPeriod} :{periodMs}");
        long expiryMs = await Admin.Tokens.RenewAsync(Secret(), Period(periodMs));
        await Io.Output.WriteAsync($"Completed renew operation. New expiry date : {Date(expiryMs)}");
    }

    private async Task ExpireAsync()
    {
        Args.Require(Hmac, ExpiryPeriod);
        Args.Exclude("expire", Lifetime, RenewPeriod, Owner);
        long periodMs = Args.Number<long>(ExpiryPeriod)!.Value;
        Print($"Calling expire token operation with hmac :{Args[Hmac]} , expire-time-period :{periodMs}");
        long expiryMs = await Admin.Tokens.ExpireAsync(Secret(), Period(periodMs));
        await Io.Output.WriteAsync($"Completed expire operation. New expiry date : {Date(expiryMs)}");
    }

    private async Task DescribeAsync()
    {
        Args.Exclude("describe", RenewPeriod, Lifetime, Hmac, ExpiryPeriod);
        KafkaPrincipal[] owners = Principals(Owner);
        Print(owners.Length == 0
            ? "Calling describe token operation for current user."
            : $"Calling describe token operation for owners: [{owners.Joined(", ")}]");
        IReadOnlyList<DelegationToken> tokens = await Admin.Tokens.DescribeAsync(owners.Length == 0 ? null : owners);
        await Io.Output.WriteAsync($"Total number of tokens : {tokens.Count}");
        PrintTable(tokens);
    }

    private KafkaPrincipal[] Principals(string option) =>
        [.. Args.All(option).Where(text => text != "").Select(AclsTool.Principal).Select(KafkaPrincipal.Parse)];

    // Java's decoder does not need the padding.
    private byte[] Secret() => Convert.FromBase64String(Args[Hmac]!.PadRight((Args[Hmac]!.Length + 3) / 4 * 4, '='));

    private void PrintTable(IEnumerable<DelegationToken> tokens)
    {
        Print(["", Row("TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE")]);
        foreach (DelegationToken token in tokens)
        {
            Print();
            Print(Row(
                token.Id, Convert.ToBase64String(token.Hmac.Span), $"{token.Owner}", $"{token.Requester}",
                $"[{token.Renewers.Joined(", ")}]", Date(token.IssuedAtMs), Date(token.ExpiresAtMs),
                Date(token.MaxTimestampMs)));
        }
    }
}
