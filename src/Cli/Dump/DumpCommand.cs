using System.CommandLine;
using System.Text.Json;

namespace KRaftSharp.Cli.Dump;

/// <summary><c>dump</c>: prints the files of a node as JSON lines.</summary>
internal static class DumpCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> files = ListArgument.Required(
            "file", "Segments, indexes, snapshots, checkpoints, meta.properties, or their directories");
        Option<bool> deep = new("--deep")
        {
            Description = "Print the records of each batch (always on for the metadata log)",
        };
        Option<bool> secrets = new("--show-secrets")
        {
            Description = "Print the passwords and SCRAM keys in the metadata log, and the bytes of invalid records",
        };
        Command command = new("dump", "Print the files of a node as lines of JSON") { files, deep, secrets };
        return command.Run(options, (context, cancellation) => Task.FromResult(Run(
            context, context.Required(files), context.Value(deep), context.Value(secrets), cancellation)));
    }

    private static int Run(
        ToolContext context, string[] paths, bool deep, bool showsSecrets, CancellationToken cancellation)
    {
        using DumpOutput output = new(context.Configuration) { ShowsSecrets = showsSecrets };
        bool isValid = true;
        foreach (string path in paths.SelectMany(FilesOf))
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                isValid &= FileDump.Write(path, deep, output);
            }
            catch (Exception error) when (error is JsonException or InvalidDataException or FileNotFoundException
                or UnauthorizedAccessException)
            {
                context.Warn($"skipped {path}: {error.Message}");
                isValid = false;
            }
        }

        return isValid ? 0 : CommandErrors.Failed;
    }

    private static IEnumerable<string> FilesOf(string path)
    {
        if (File.Exists(path))
        {
            return [path];
        }

        if (!Directory.Exists(path))
        {
            throw new FileNotFoundException($"file {path} does not exist");
        }

        return Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories).Where(FileDump.IsKnown).Order(
            StringComparer.Ordinal);
    }
}
