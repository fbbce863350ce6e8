using KRaftSharp.Cli;
using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;
using KRaftSharp.CloudStores;

WindowsConsole.Prepare();
IamLogin.Signer = static region => new MskTokens(new(), region).SignAsync;
ToolConfiguration invocation = ToolConfiguration.OfProcess();
if (KafkaTools.Resolve(ProgramName.Read(), args) is { } kafka)
{
    return await KafkaTools.RunProcessAsync(kafka.Name, kafka.Arguments, invocation);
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

if (args is ["balance" or "backup", ..])
{
    // After a signal, 'balance' needs time to cancel its moves and restore the throttles, and 'backup' to remove its
    // unfinished files.
    invocation.ProcessTerminationTimeout = TimeSpan.FromSeconds(30);
}

return await Usage.RunAsync(
    args is ["server", ..] ? Tool.CreateServerRoot() : Tool.CreateRoot(Environment.GetEnvironmentVariable), args,
    invocation);
