namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The parser of the URLs of stores. Its errors repeat no part that can hold a secret.</summary>
public static class StoreUrl
{
    private const string Forms = "use file:///DIRECTORY, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX";

    /// <inheritdoc cref="StoreAddress.Parse"/>
    /// <param name="allowsRelativePath">False for a service, whose working directory nobody has chosen.</param>
    public static StoreAddress Parse(string text, bool allowsRelativePath = true)
    {
        text = text.TrimStart('\uFEFF').Trim();
        if (text.Length == 0 || text.Any(char.IsControl))
        {
            throw new FormatException($"the store's URL is empty or has a control character; {Forms}");
        }

        // One letter before a colon is a drive of Windows.
        int colon = text.IndexOf(':');
        bool hasScheme = colon > 1 && text[..colon].All(char.IsAsciiLetterOrDigit);
        if (!hasScheme)
        {
            return text.Contains("://", StringComparison.Ordinal)
                ? throw new FormatException($"the store's URL does not begin with a scheme; {Forms}, without quotes")
                : FolderAt(CheckPath(text, allowsRelativePath));
        }

        string rest = text[(colon + 1)..];
        return text[..colon].ToLowerInvariant() switch
        {
            "file" => FolderAt(PathOf(rest)),
            "s3" => InCloud(StoreKind.S3, rest),
            "azure" or "az" or "azblob" => InCloud(StoreKind.Azure, rest),
            "gs" or "gcs" => throw new FormatException($"Google Cloud Storage is not supported; {Forms}"),
            "http" or "https" => throw new FormatException(
                $"an address of a server names no store; {Forms}, and add ?endpoint=URL for a server of your own"),
            var other => throw new FormatException($"{other}:// is not a kind of store; {Forms}"),
        };
    }

    /// <summary>Returns the address of a folder. A relative path begins at the working directory.</summary>
    /// <exception cref="FormatException">The path is not valid.</exception>
    public static StoreAddress FolderAt(string path)
    {
        if (string.IsNullOrWhiteSpace(path) || path.Any(char.IsControl))
        {
            throw new FormatException("the directory's path is empty or has a control character");
        }

        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return new StoreAddress(StoreKind.Folder, OperatingSystem.IsWindows() ? full.Replace('\\', '/') : full);
    }

    /// <summary>Checks the name of a bucket or a container.</summary>
    /// <exception cref="FormatException">It is not valid.</exception>
    public static string RootOf(string name) =>
        name.Length is > 0 and <= 255 && char.IsAsciiLetterOrDigit(name[0])
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_')
            ? name
            : throw new FormatException(
                "the name of a bucket or a container has only letters, digits, dots and dashes; a server's address "
                + "goes into ?endpoint=URL, and credentials into the variables");

    /// <summary>Checks the URL of a server, and removes a slash at its end.</summary>
    /// <exception cref="FormatException">It is not valid.</exception>
    public static string EndpointOf(string text) => Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
        && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
            ? url.AbsoluteUri.TrimEnd('/')
            : throw new FormatException(
                "an endpoint is http://HOST:PORT or https://HOST, without credentials or a query");

    /// <summary>Checks the name of a region or an account, which becomes part of a host name.</summary>
    /// <exception cref="FormatException">It is not valid.</exception>
    public static string LabelOf(string name) => IsLabel(name)
        ? name
        : throw new FormatException("the name of a region or an account has only letters, digits and dashes");

    /// <summary>Checks the name of a storage class of S3. Compatible stores have names of their own.</summary>
    /// <exception cref="FormatException">It is not valid, or names an archive.</exception>
    public static string StorageClassOf(string name) => IsLabel(name) && !IsArchive(name.ToUpperInvariant())
        ? name.ToUpperInvariant()
        : throw new FormatException("choose a storage class whose objects can be read at once, such as STANDARD_IA");

    /// <summary>Tells if the objects of a storage class of S3 must be brought back before a read.</summary>
    public static bool IsArchive(string? storageClass) => storageClass is "GLACIER" or "DEEP_ARCHIVE";

    private static bool IsLabel(string name) =>
        name.Length is > 0 and <= 63 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    // A folder is created for any path, so a mistake would look like a store that works.
    private static string CheckPath(string path, bool allowsRelative)
    {
        if (FindMistake(path) is { } mistake)
        {
            throw new FormatException($"the store's URL {mistake}; {Forms}"
                + (allowsRelative ? ", or ./NAME for a directory with such a name" : ""));
        }

        return allowsRelative || Path.IsPathRooted(path)
            ? path
            : throw new FormatException(
                $"the store's URL has no scheme, and is a path relative to {Path.GetFullPath(".")}; {Forms}");
    }

    private static string? FindMistake(string path)
    {
        bool isWindows = OperatingSystem.IsWindows();
        string first = path.Split('/', '\\')[0].ToLowerInvariant();
        return path switch
        {
            ['/', '/', ..] or ['\\', ..] when !isWindows => "is a network path, which must be mounted first",
            ['.', '/', ..] or ['.', '.', '/', ..] => null,
            _ when Path.IsPathRooted(path) => null,
            _ when !isWindows && (path.Contains('\\') || path is [_, ':', ..]) => "is a path of Windows",
            ['~' or '$' or '%' or '{' or '<', ..] => $"begins with {path[0]}, which was not replaced",
            ['"' or '\'', ..] => "has quotes",
            _ when first.Contains(':') || first.Contains('@') => "looks like a path on another machine",
            _ when path.AsSpan(first.Length).StartsWith("//")
                || (first is "s3" or "azure" && path.Length > first.Length + 1) => "lacks :// after its scheme",
            _ when first.EndsWith(".amazonaws.com", StringComparison.Ordinal)
                || first.EndsWith(".windows.net", StringComparison.Ordinal) => "is the address of a server",
            _ => null,
        };
    }

    private static string PathOf(string rest)
    {
        const string ThisHost = "//localhost/";
        string path = Uri.UnescapeDataString(rest);
        path = path switch
        {
            _ when path.StartsWith(ThisHost, StringComparison.OrdinalIgnoreCase) => path[(ThisHost.Length - 1)..],
            ['/', '/', '/', ..] or ['/', '/', _, ':', ..] => path[2..],
            _ => path,
        };
        bool isWindows = OperatingSystem.IsWindows();
        return path switch
        {
            ['/', _, ':', ..] when isWindows => path[1..],
            [_, ':', '/' or '\\', ..] or ['/', '/', ..] when isWindows => path,
            ['/'] or ['/', not '/', ..] => path,
            _ => throw new FormatException("file:// needs an absolute path, as in file:///var/lib/history"),
        };
    }

    private static StoreAddress InCloud(StoreKind kind, string rest)
    {
        string[] parts = rest.StartsWith("//", StringComparison.Ordinal)
            ? rest[2..].Split('?', 2)
            : throw new FormatException($"the store's URL needs two slashes after its scheme; {Forms}");
        string[] names = Uri.UnescapeDataString(parts[0]).Split('/');
        string[] folders = [.. names.Skip(1).Where(name => name.Length > 0)];
        StoreAddress address = new(kind, RootOf(names[0])) { Prefix = string.Concat(folders.Select(one => one + "/")) };
        if (folders.Any(name => name is "." or ".." || name.Any(c => char.IsControl(c) || c == '\\')))
        {
            throw new FormatException("the prefix has a backslash, a control character, or a part . or ..");
        }

        address = parts.Skip(1).SelectMany(query => query.Split('&', StringSplitOptions.RemoveEmptyEntries))
            .Aggregate(address, WithOption);
        return address is { Encryption: "AES256", KmsKey: not null }
            ? throw new FormatException("the option kms-key does not go with sse=AES256")
            : address;
    }

    private static StoreAddress WithOption(StoreAddress address, string option)
    {
        string[] pair = option.Split('=', 2);
        string value = pair is [_, var text] ? Uri.UnescapeDataString(text) : "";
        return (pair[0].ToLowerInvariant(), address.Kind) switch
        {
            ("endpoint", _) => address with { Endpoint = EndpointOf(value) },
            ("region", StoreKind.S3) => address with { Region = LabelOf(value) },
            ("account", StoreKind.Azure) => address with { Account = LabelOf(value) },
            ("storage-class", StoreKind.S3) => address with { StorageClass = StorageClassOf(value) },
            ("path-style", StoreKind.S3) => bool.TryParse(value, out bool usesPath)
                ? address with { UsesPathStyle = usesPath }
                : throw new FormatException("the option path-style is true or false"),
            ("sse", StoreKind.S3) => address with { Encryption = EncryptionOf(value) },
            ("kms-key", StoreKind.S3) => value.Length > 0 && value.All(c => c is > ' ' and <= '~')
                ? address with { KmsKey = value, Encryption = address.Encryption ?? "aws:kms" }
                : throw new FormatException("the option kms-key is the id, the alias or the ARN of a key"),
            (_, StoreKind.S3) => throw Unknown("sse, kms-key, storage-class, path-style, endpoint and region"),
            _ => throw Unknown("endpoint and account"),
        };

        static FormatException Unknown(string options) =>
            new($"the options of this URL are {options}; credentials go into the variables");
    }

    private static string EncryptionOf(string name) => name.ToLowerInvariant() switch
    {
        "aes256" => "AES256",
        ("aws:kms" or "aws:kms:dsse") and var known => known,
        _ => throw new FormatException("the option sse is aws:kms, aws:kms:dsse or AES256"),
    };
}
