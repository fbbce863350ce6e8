using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli;

/// <summary>The stored profiles of a user.</summary>
/// <param name="Default">The profile of commands that name no cluster.</param>
internal sealed record ProfileFile(IReadOnlyList<Profile> Profiles, string? Default = null)
{
    private const string PathVariable = "KRAFTSHARP_PROFILES";

    /// <summary>Returns the place of the file, or null for a user without a home.</summary>
    public static string? PathOf(Func<string, string?> variable)
    {
        string? folder = (variable("XDG_CONFIG_HOME"), variable("HOME")) switch
        {
            _ when OperatingSystem.IsWindows() => variable("APPDATA"),
            ({ } chosen, _) => chosen,
            (_, null) => null,
            (_, { } home) => Path.Combine(home, OperatingSystem.IsMacOS() ? "Library/Application Support" : ".config"),
        };
        return variable(PathVariable) ?? (folder is null ? null : Path.Combine(folder, "kraftsharp", "profiles.json"));
    }

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static ProfileFile Read(string? path)
    {
        try
        {
            ProfileFile? file = File.Exists(path) && TextFile.Read(path) is var text && !string.IsNullOrWhiteSpace(text)
                ? JsonSerializer.Deserialize(text, ProfileJson.Default.ProfileFile)
                : new([]);
            return file?.Profiles.All(profile => profile is not null) == true ? file : throw new JsonException();
        }
        catch (JsonException error)
        {
            // Leave out the parser's message, because it could quote a password from the file.
            throw new InvalidDataException(
                $"{path} is no valid file of profiles (line {(error.LineNumber ?? 0) + 1}); correct or delete it");
        }
    }

    public void Write(string? path)
    {
        string full = Path.GetFullPath(
            path ?? throw new IOException($"there is no home directory; name a file in {PathVariable}"));
        Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        PrivateFile.Write(full, JsonSerializer.Serialize(this, ProfileJson.Default.ProfileFile) + "\n");
    }

    /// <exception cref="ToolException">There is no such profile.</exception>
    public Profile Get(string name) => Profiles.FirstOrDefault(profile => profile.Name == name)
        ?? throw new ToolException(
            $"profile '{name}' does not exist",
            Hints.Suggest(name, Profiles.Select(profile => profile.Name))
            ?? "'kraftsharp profiles list' shows the existing profiles");
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true, AllowTrailingCommas = true,
    ReadCommentHandling = JsonCommentHandling.Skip, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ProfileFile))]
internal sealed partial class ProfileJson : JsonSerializerContext;
