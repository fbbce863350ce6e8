using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>Makes a copy of the CLI whose strands, connections and locks call <see cref="SerialProbe"/>.</summary>
/// <remarks>A sampled stack shows that some strand runs, but not which one. Hooks in the product would cost every node
/// time, and older releases would lack them. So the calls are written into a copy of the compiled assemblies.</remarks>
internal sealed class ProbedTool(ModuleDefinition module, TypeDefinition probe)
{
    /// <summary>Returns the path of the copy of <paramref name="mainAssembly"/>.</summary>
    /// <exception cref="InvalidDataException">The tool lacks a method that must be measured.</exception>
    public static string Copy(string mainAssembly, string target)
    {
        string source = Path.GetDirectoryName(Path.GetFullPath(mainAssembly))!;
        string own = typeof(SerialProbe).Assembly.Location;
        Directory.CreateDirectory(target);

        // Without the list of dependencies, the runtime loads any assembly of the directory, and so finds the probe.
        foreach (string file in Directory.GetFiles(source, "*.dll")
            .Concat(Directory.GetFiles(source, "*.runtimeconfig.json")).Append(own))
        {
            File.Copy(file, Path.Combine(target, Path.GetFileName(file)), overwrite: true);
        }

        using DefaultAssemblyResolver resolver = new();
        resolver.AddSearchDirectory(source);
        using ModuleDefinition probes = ModuleDefinition.ReadModule(own);
        EnumerationOptions anyCase = new() { MatchCasing = MatchCasing.CaseInsensitive };
        foreach (string file in Directory.GetFiles(source, "KRaftSharp*.dll", anyCase))
        {
            using ModuleDefinition module = ModuleDefinition.ReadModule(file, new() { AssemblyResolver = resolver });
            new ProbedTool(module, probes.GetType(typeof(SerialProbe).FullName)).Rewrite();

            // The copy of a precompiled assembly keeps only the IL, which these two values mark as "any CPU".
            (module.Attributes, module.Architecture) = (ModuleAttributes.ILOnly, TargetArchitecture.I386);
            module.Write(Path.Combine(target, Path.GetFileName(file)));
        }

        return Path.Combine(target, Path.GetFileName(mainAssembly));
    }

    private static Instruction This() => Instruction.Create(OpCodes.Ldarg_0);

    private static void Insert(MethodDefinition method, int index, params Instruction[] code)
    {
        method.Body.SimplifyMacros(); // short branches might no longer reach their targets
        foreach (Instruction instruction in code)
        {
            method.Body.Instructions.Insert(index++, instruction);
        }

        method.Body.OptimizeMacros();
    }

    private static string OwnerName(TypeDefinition type) =>
        type.IsNested ? OwnerName(type.DeclaringType) : type.Name.Split('`')[0];

    private void Rewrite()
    {
        // Each response has its own FileBytes. An account for each of their locks would distort the allocations.
        foreach (MethodDefinition method in module.GetTypes().Where(type => type.Name != "FileBytes")
            .SelectMany(type => type.Methods).Where(method => method.HasBody))
        {
            RewriteCalls(method);
        }

        if (module.Name == "KRaftSharp.Protocol.dll")
        {
            Surround(Find("Strand", "Run"), This(), Call(nameof(SerialProbe.Enter)));
        }
        else if (module.Name == "KRaftSharp.Broker.dll")
        {
            MeasureReceiveLoop(Find("SocketConnection", "ReceiveAsync"));
            MeasureReceiveLoop(Find("ChannelSession", "ReceiveAsync"));
            KeepConnection(Find("FetchOperation", "Start"), Find("FetchOperation", "Run"));
            KeepConnection(Find("FetchRound", "Run"), Find("FetchRound", "RunSteps"));
        }
    }

    /// <summary>Names each new strand after the type that creates it, and passes all locking through the probe.
    /// </summary>
    private void RewriteCalls(MethodDefinition method)
    {
        for (int i = method.Body.Instructions.Count - 1; i >= 0; i--)
        {
            Instruction call = method.Body.Instructions[i];
            if (call.Operand is not MethodReference called)
            {
                continue;
            }

            switch (called.DeclaringType.Name, called.Name)
            {
                case ("Strand", ".ctor"):
                    Insert(
                        method, i + 1, Instruction.Create(OpCodes.Dup),
                        Instruction.Create(OpCodes.Ldstr, $"strand of {OwnerName(method.DeclaringType)}"),
                        Call(nameof(SerialProbe.Name)));
                    break;
                case ("Lock", "EnterScope" or "TryEnter") or ("Monitor", "Enter"):
                    (call.OpCode, call.Operand) = (OpCodes.Ldstr, $"lock of {OwnerName(method.DeclaringType)}");
                    Insert(method, i + 1, Call(called.DeclaringType.Name + called.Name));
                    break;
                case ("Scope", "Dispose") when called.DeclaringType.DeclaringType?.Name == "Lock":
                case ("Lock" or "Monitor", "Exit"):
                    Insert(method, i + 1, Call(nameof(SerialProbe.Exit)));
                    break;
                case ("Lock", "Enter") or ("Monitor", "TryEnter"):
                    throw new InvalidDataException($"the probe cannot follow {called} in {method}");
            }
        }
    }

    private void MeasureReceiveLoop(MethodDefinition loop)
    {
        TypeDefinition stateMachine = loop.DeclaringType.NestedTypes
            .Single(type => type.Name.StartsWith($"<{loop.Name}>d", StringComparison.Ordinal));
        Surround(
            stateMachine.Methods.Single(method => method.Name == "MoveNext"), This(),
            Instruction.Create(OpCodes.Ldfld, stateMachine.Fields.Single(field => field.Name == "<>4__this")),
            Call(nameof(SerialProbe.EnterReceive)));
    }

    /// <summary>Charges <paramref name="later"/> to the connection that called <paramref name="start"/>. That
    /// connection waits for the work, even if another thread does it outside the connection's strand.</summary>
    private void KeepConnection(MethodDefinition start, MethodDefinition later)
    {
        FieldDefinition kept = new("_probedConnection", FieldAttributes.Private, module.TypeSystem.Object);
        start.DeclaringType.Fields.Add(kept);
        Insert(start, 0, This(), Call(nameof(SerialProbe.CurrentConnection)), Instruction.Create(OpCodes.Stfld, kept));
        Surround(later, This(), Instruction.Create(OpCodes.Ldfld, kept), Call(nameof(SerialProbe.Enter)));
    }

    /// <summary>Turns the body into <c>enter; try { body } finally { SerialProbe.Exit(); }</c>.</summary>
    private void Surround(MethodDefinition method, params Instruction[] enter)
    {
        if (method.IsStatic || method.ReturnType.MetadataType != MetadataType.Void)
        {
            throw new InvalidDataException($"the probe needs an instance method without a result, not {method}");
        }

        MethodBody body = method.Body;
        (Instruction exit, Instruction end) = (Call(nameof(SerialProbe.Exit)), Instruction.Create(OpCodes.Ret));
        foreach (Instruction instruction in body.Instructions.Where(instruction => instruction.OpCode == OpCodes.Ret))
        {
            (instruction.OpCode, instruction.Operand) = (OpCodes.Leave, end);
        }

        body.ExceptionHandlers.Add(new ExceptionHandler(ExceptionHandlerType.Finally)
        {
            TryStart = body.Instructions[0],
            TryEnd = exit,
            HandlerStart = exit,
            HandlerEnd = end,
        });
        Insert(method, body.Instructions.Count, exit, Instruction.Create(OpCodes.Endfinally), end);
        Insert(method, 0, enter);
    }

    private MethodDefinition Find(string type, string name) =>
        module.Types.Where(one => one.Name == type).SelectMany(one => one.Methods)
            .Where(one => one.Name == name).ToArray() is [var only]
            ? only
            : throw new InvalidDataException($"the probe needs exactly one method {type}.{name} in {module.Name}");

    private Instruction Call(string name) =>
        Instruction.Create(OpCodes.Call, module.ImportReference(probe.Methods.Single(method => method.Name == name)));
}
