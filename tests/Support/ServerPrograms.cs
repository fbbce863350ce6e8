using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace KRaftSharp.Tests;

/// <summary>What the database servers of the tests have in common.</summary>
internal static class ServerPrograms
{
    // A server binds its port only after it has created its data, and again after a restart. So the port is below the
    // range from which the system serves other sockets meanwhile.
    public static int FreePort()
    {
        while (true)
        {
            int port = Random.Shared.Next(5500, 8000);
            using Socket probe = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                return port;
            }
            catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                continue;
            }
        }
    }

    /// <summary>Runs a program to its end, and returns its output.</summary>
    public static async Task<string> RunAsync(params string[] command)
    {
        using Process process = Process.Start(new ProcessStartInfo("env", command)
        {
            WorkingDirectory = "/",
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        string[] output =
            await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? output[0].TrimEnd()
            : throw new InvalidOperationException($"{string.Join(' ', command)} has failed: {string.Concat(output)}");
    }
}
