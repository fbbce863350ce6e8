using System.Diagnostics;
using System.Xml.Linq;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Downloads the segments of a cluster's store with curl, one after the other, and discards them.</summary>
internal sealed class PlainDownload(TieredCluster cluster)
{
    private readonly Uri _store = new(cluster.StoreUrl);

    /// <summary>Returns the URLs of the segments, and their total size.</summary>
    public async Task<(string[] Urls, long Bytes)> ListAsync()
    {
        if (_store.IsFile)
        {
            FileInfo[] files = new DirectoryInfo(_store.LocalPath).GetFiles("*.log", SearchOption.AllDirectories);
            return ([.. files.Select(one => new Uri(one.FullName).AbsoluteUri).Order()], files.Sum(one => one.Length));
        }

        string bucket = $"{cluster.Variables["AWS_ENDPOINT_URL"]}/{_store.Host}";
        string list = await CurlAsync([$"{bucket}?list-type=2&prefix={_store.AbsolutePath[1..]}"]);
        var objects = XElement.Parse(list).Elements().Where(item => item.Name.LocalName == "Contents")
            .Select(item => (Key: Field(item, "Key").Value, Size: (long)Field(item, "Size")))
            .Where(item => item.Key.EndsWith(".log", StringComparison.Ordinal)).ToList();
        return ([.. objects.Select(item => $"{bucket}/{item.Key}")], objects.Sum(item => item.Size));

        static XElement Field(XElement item, string name) => item.Element(item.Name.Namespace + name)!;
    }

    public Task RunAsync(string[] urls) => CurlAsync([.. urls.SelectMany(url => new[] { "-o", "/dev/null", url })]);

    /// <summary>Drops a folder's segments from the page cache, so that they are cold for the next reader.</summary>
    public async Task CoolAsync(string[] urls)
    {
        foreach (string url in _store.IsFile ? urls : [])
        {
            using Process drop = Process.Start(
                "dd", [$"if={new Uri(url).LocalPath}", "iflag=nocache", "count=0", "status=none"]);
            await drop.WaitForExitAsync();
        }
    }

    private async Task<string> CurlAsync(string[] arguments)
    {
        string[] login = _store.IsFile
            ? []
            :
            [
                "--aws-sigv4", $"aws:amz:{cluster.Variables["AWS_REGION"]}:s3",
                "-u", $"{cluster.Variables["AWS_ACCESS_KEY_ID"]}:{cluster.Variables["AWS_SECRET_ACCESS_KEY"]}",
                "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
            ];
        ProcessStartInfo start = new("curl", ["-fsS", "--fail-early", "--noproxy", "*", .. login, .. arguments])
        {
            RedirectStandardOutput = true,
        };
        using Process curl = Process.Start(start)!;
        string output = await curl.StandardOutput.ReadToEndAsync();
        await curl.WaitForExitAsync();
        return curl.ExitCode == 0 ? output : throw new IOException($"curl ended with code {curl.ExitCode}");
    }
}
