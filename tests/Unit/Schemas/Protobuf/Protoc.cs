using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using Google.Protobuf.Reflection;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

/// <summary>Google's compiler from the package Grpc.Tools, in a temporary folder.</summary>
internal sealed class Protoc : IDisposable
{
    private static readonly string Package = typeof(Protoc).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(entry => entry.Key == "GrpcTools").Value!;

    public string Folder { get; } = Directory.CreateTempSubdirectory("protoc").FullName;

    private static string Program => RuntimeInformation.OSArchitecture switch
    {
        _ when OperatingSystem.IsWindows() => "windows_x64/protoc.exe",
        _ when OperatingSystem.IsMacOS() => "macosx_x64/protoc",
        System.Runtime.InteropServices.Architecture.Arm64 => "linux_arm64/protoc",
        _ => "linux_x64/protoc",
    };

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    public FileDescriptorProto Compile(string schema)
    {
        Run(schema, [], "--descriptor_set_out=set", "--retain_options");
        return FileDescriptorSet.Parser.ParseFrom(File.ReadAllBytes(Path.Combine(Folder, "set"))).File[0];
    }

    /// <summary>Returns a message in the text format.</summary>
    public string Decode(string schema, string type, byte[] bytes) =>
        Encoding.UTF8.GetString(Run(schema, bytes, $"--decode={type}")).ReplaceLineEndings("\n");

    public byte[] Encode(string schema, string type, string text) =>
        Run(schema, Encoding.UTF8.GetBytes(text), $"--encode={type}", "--deterministic_output");

    public byte[] Run(string schema, byte[] input, params string[] options)
    {
        File.WriteAllText(Path.Combine(Folder, "file.proto"), schema);
        string[] arguments = ["-I.", $"-I{Path.Combine(Package, "build/native/include")}", .. options, "file.proto"];
        using Process process = Process.Start(
            new ProcessStartInfo(Path.Combine(Package, "tools", Program), arguments)
            {
                WorkingDirectory = Folder,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        StringBuilder errors = new();
        process.ErrorDataReceived += (_, line) => errors.AppendLine(line.Data);
        process.BeginErrorReadLine();
        process.StandardInput.BaseStream.Write(input);
        process.StandardInput.Close();
        using MemoryStream output = new();
        process.StandardOutput.BaseStream.CopyTo(output);
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{errors}\n{schema}");
        return output.ToArray();
    }
}
