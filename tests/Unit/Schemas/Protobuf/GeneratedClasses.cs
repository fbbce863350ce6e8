using System.Reflection;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

/// <summary>A random file of each syntax with the classes that protoc generates for it. Google.Protobuf can read and
/// write a message only through such a class.</summary>
public sealed class GeneratedClasses
{
    private static readonly string[] Syntaxes = ["proto2", "proto3", "edition"];

    private readonly Dictionary<string, string> _texts;
    private readonly Assembly _assembly;

    public GeneratedClasses()
    {
        Random random = new(Seed);
        _texts = Syntaxes.ToDictionary(syntax => syntax, syntax => new RandomProtoFile(syntax, random).Generate());
        using Protoc protoc = new();
        SyntaxTree[] sources = [.. _texts.Values.Select(text =>
        {
            protoc.Run(text, [], "--csharp_out=.");
            return CSharpSyntaxTree.ParseText(File.ReadAllText(Path.Combine(protoc.Folder, "File.cs")));
        })];
        string runtime = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
        string[] libraries = ["System.Private.CoreLib", "System.Runtime", "System.Collections", "System.Memory"];
        using MemoryStream code = new();
        EmitResult result = CSharpCompilation.Create(
            "Generated", sources,
            libraries.Select(name => Path.Combine(runtime, name + ".dll")).Append(typeof(IMessage).Assembly.Location)
                .Select(path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary)).Emit(code);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Take(10)));
        _assembly = Assembly.Load(code.ToArray());
    }

    public static int Seed { get; } = GeneratedValues.First(1);

    public static TheoryData<string> All => [.. Syntaxes];

    public string TextOf(string syntax) => _texts[syntax];

    public FileDescriptor FileOf(string syntax) => (FileDescriptor)_assembly
        .GetType($"{syntax}.FileReflection", throwOnError: true, ignoreCase: true)!
        .GetProperty("Descriptor")!.GetValue(null)!;
}
