using KRaftSharp.Cli;
using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;
using KRaftSharp.CloudStores;
using KRaftSharp.Server.Hosting;

WindowsConsole.Prepare();
IamLogin.Signer = static region => new MskTokens(new(), region).SignAsync;
ToolConfiguration invocation = ToolConfiguration.OfProcess();
(string Name, string[] Arguments)? kafka = KafkaTools.Resolve(ProgramName.Read(), args);

// These commands write a node's files. Others also write files that are meant for other users, such as metrics.
if ((kafka?.Name ?? args.FirstOrDefault())
    is "server" or "storage" or "dev" or "kafka-server-start" or "kafka-storage" or "kafka-run-class")
{
    FileRights.HideNewFilesFrom(FileRights.OfOthers);
}

if (kafka is var (name, arguments))
{
    return await KafkaTools.RunProcessAsync(name, arguments, invocation);
}

// The server needs time to transfer leadership and close its logs.
if (args is ["server", ..])
{
    invocation.ProcessTerminationTimeout = null;
}
else
{
    // Without this, a truncated .gz file is read as if it were complete.
    AppContext.SetSwitch("System.IO.Compression.UseStrictValidation", true);
}

if (args is ["balance" or "backup", ..] or ["storage", "test-disk", ..])
{
    // After a signal, 'balance' needs time to cancel its moves and restore the throttles, and the others to remove
    // their unfinished files.
    invocation.ProcessTerminationTimeout = TimeSpan.FromSeconds(30);
}

if (args is ["consume", ..])
{
    // After a signal, 'consume' first waits for the reader of its pipe, and then commits.
    invocation.ProcessTerminationTimeout = TimeSpan.FromSeconds(5);
}

// A server handles its signals by itself.
using IDisposable? hangUp = args is ["server", ..] ? null : HangUp.ActAsTerminate(invocation);
return await Usage.RunAsync(
    args is ["server", ..] ? Tool.CreateServerRoot() : Tool.CreateRoot(Environment.GetEnvironmentVariable), args,
    invocation);
