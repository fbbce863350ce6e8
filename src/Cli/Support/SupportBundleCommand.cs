using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Log.Storage;
using KRaftSharp.Operations;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Support;

/// <summary><c>support-bundle</c>: writes one archive for a bug report.</summary>
internal sealed class SupportBundleCommand
{
    private const string StandardOutput = "-";

    private readonly LocalOptions _local = new();
    private readonly Option<int> _wait = WaitOption.Create();

    private readonly Argument<string?> _file = new("file")
    {
        Description = "The new ZIP file, or - for standard output (default: kraftsharp-support-TIME.zip)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create(ClusterOptions options)
    {
        SupportBundleCommand bundle = new();
        Command command = new("support-bundle", "Write an archive for a bug report, without secrets and records")
        {
            bundle._file, bundle._wait,
        };
        bundle._local.AddTo(command);
        return options.AddTo(command).Run(options, bundle.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        string path = context.Value(_file) ?? $"kraftsharp-support-{now:yyyyMMdd-HHmmss}.zip";
        Usage.RejectIf(context.Value(_wait) <= 0, "--wait-ms must be 1 or more");
        if (path == StandardOutput)
        {
            Usage.RejectIf(context.Screen.IsTerminal, "the archive is binary: redirect standard output to a file");
            SupportBundle bundle = await CollectAsync(context, cancellation);
            return ReportMissing(context, bundle.WriteTo(context.Configuration.OutputStream, now));
        }

        Usage.RejectIf(Path.Exists(path), $"{path} exists: give the name of a new file");
        BundleFile[] files = await WriteFileAsync(context, path, now, cancellation);
        BundleFile[] written = Array.FindAll(files, file => file.Text is not null);
        context.Screen.Show(new Page("bundle", path)
            .Fact("files", written.Length)
            .Fact("size", Cell.Bytes(new FileInfo(path).Length))
            .Add("contents", new Report("file", "content").AddRange(
                written.Select(Cell[] (file) => [file.Name, file.Description]))));
        return ReportMissing(context, files);
    }

    // The file is created first, so that a wrong directory fails before the wait for a broken cluster.
    private async Task<BundleFile[]> WriteFileAsync(
        ToolContext context, string path, DateTimeOffset now, CancellationToken cancellation)
    {
        FileStream output = PrivateFile.Create(path);
        try
        {
            await using (output)
            {
                return (await CollectAsync(context, cancellation)).WriteTo(output, now);
            }
        }
        catch
        {
            BusyFiles.Delete(path);
            throw;
        }
    }

    private async Task<SupportBundle> CollectAsync(ToolContext context, CancellationToken cancellation)
    {
        SupportBundle bundle = new(TimeSpan.FromMilliseconds(context.Value(_wait)), cancellation);
        await context.Admin().DisposeAsync(); // reports the mistakes of the client config, once
        bundle.HideSecretsOf(context.Properties);
        await Task.WhenAll(
            new ClusterFiles(bundle, () => context.Admin(warns: false)).AddAsync(),
            _local.AddAsync(context, new LocalFiles(bundle)));
        return bundle;
    }

    private static int ReportMissing(ToolContext context, BundleFile[] files)
    {
        BundleFile[] missing = Array.FindAll(files, file => file.Problem is not null);
        HashSet<string?> hints = [];
        foreach (IGrouping<string, BundleFile> same in missing.GroupBy(file => file.Problem!))
        {
            BundleFile first = same.First();
            string others = same.Count() > 1 ? $" and {Amounts.Of(same.Count() - 1, "other")}" : "";
            string? hint = Hints.For(first.Error, same.Key, context.Servers);
            CommandErrors.PrintError(
                context, $"{first.Name}{others}: {same.Key}", first.Error, hints.Add(hint) ? hint : null);
        }

        if (missing is [])
        {
            return 0;
        }

        CommandErrors.PrintError(
            context, $"the bundle is written with {Amounts.Of(missing.Length, "gap")}, which its README.txt lists",
            default, "send it anyway, and add the server log of a stopped node with --log FILE");
        return CommandErrors.Failed;
    }
}
