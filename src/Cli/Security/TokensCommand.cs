using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Security;

/// <summary><c>tokens</c>: delegation tokens.</summary>
internal static class TokensCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("tokens", "Manage delegation tokens")
        {
            List(options), Make(options), Extend(options, "renew", "Extend the expiry time of a token"),
            Extend(options, "expire", "Expire a token immediately or after --period"),
        });

    private static Command List(ClusterOptions options)
    {
        Option<string[]> owners = new("--owner") { Description = "Filter by owner principal; repeatable" };
        Command list = new("list", "List tokens") { owners };
        return list.Run(options, async (context, admin, cancellation) =>
        {
            Report report = new("id", "owner", "renewers", "issued", "expires", "at most until")
            {
                Empty = "there are no tokens",
            };
            foreach (DelegationToken token in await admin.Tokens.DescribeAsync(
                context.Value(owners) is { Length: > 0 } wanted ? wanted.Select(KafkaPrincipal.Parse) : null,
                cancellation))
            {
                report.Add(
                    token.Id, token.Owner.ToString(),
                    (string[])[.. token.Renewers.Select(renewer => renewer.ToString())],
                    Cell.Time(token.IssuedAtMs), Cell.Time(token.ExpiresAtMs), Cell.Time(token.MaxTimestampMs));
            }

            context.Screen.Show(report);
        });
    }

    private static Command Make(ClusterOptions options)
    {
        Option<string?> owner = new("--owner") { Description = "Owner principal (default: the authenticated user)" };
        Option<string[]> renewers = new("--renewer") { Description = "Principal that may renew it; repeatable" };
        Option<string?> lifetime = new("--max-lifetime")
        {
            Description = "Maximum lifetime, such as 7d (default: the broker's limit)",
        };
        Command create = new("create", "Create a token and print its secret") { owner, renewers, lifetime };
        return create.Run(options, async (context, admin, cancellation) =>
        {
            DelegationToken token = await admin.Tokens.CreateAsync(
                (context.Value(renewers) ?? []).Select(KafkaPrincipal.Parse),
                context.Value(lifetime) is { } text ? Quantities.ParseDuration(text) : null,
                context.Value(owner) is { } name ? KafkaPrincipal.Parse(name) : null, cancellation);
            context.Screen.Show(new Page("token", token.Id)
                .Fact("hmac", Convert.ToBase64String(token.Hmac.Span))
                .Fact("owner", token.Owner.ToString())
                .Fact("expires", Cell.Time(token.ExpiresAtMs))
                .Fact("at most until", Cell.Time(token.MaxTimestampMs)));
        });
    }

    private static Command Extend(ClusterOptions options, string name, string description)
    {
        Argument<string> hmac = new("hmac") { Description = "The token's secret, in base64" };
        Option<string?> period = new("--period") { Description = "Time until the token expires, such as 1h" };
        Command command = new(name, description) { hmac, period };
        return command.Run(options, async (context, cancellation) =>
        {
            byte[] secret = Convert.FromBase64String(context.Required(hmac));
            TimeSpan? time = context.Value(period) is { } text ? Quantities.ParseDuration(text) : null;
            await using KafkaAdmin admin = context.Admin();
            long expires = await (name == "renew"
                ? admin.Tokens.RenewAsync(secret, time, cancellation)
                : admin.Tokens.ExpireAsync(secret, time, cancellation));
            return context.Done($"the token expires at {Cell.Time(expires).Text}", ("expires", Cell.Time(expires)));
        });
    }
}
