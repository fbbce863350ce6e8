using System.Text;

namespace KRaftSharp.Cli;

/// <summary>Reads a secret from the terminal without echo.</summary>
internal static class SecretLine
{
    /// <param name="readKey">Waits for the next key.</param>
    public static string Read(Func<ConsoleKeyInfo> readKey)
    {
        StringBuilder line = new();
        while (true)
        {
            ConsoleKeyInfo key = readKey();
            switch (key.Key)
            {
                case ConsoleKey.Enter:
                    return line.ToString();
                case ConsoleKey.Backspace:
                    line.Length = Math.Max(line.Length - 1, 0);
                    break;
                case ConsoleKey.U when key.Modifiers.HasFlag(ConsoleModifiers.Control):
                    line.Clear();
                    break;
                case var _ when !char.IsControl(key.KeyChar):
                    line.Append(key.KeyChar);
                    break;
            }
        }
    }
}
