using System.Collections;
using System.Text;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The result of running a request's route against one <c>RegistryState</c>.</summary>
/// <param name="Change">The records that must be committed before the response is sent, if any.</param>
/// <param name="Bytes">The memory that this result holds in addition to the state.</param>
internal sealed record Attempt(RegistryResponse Response, RegistryChange? Change, long Bytes)
{
    /// <summary>The number of copies of a record that exist while it is written: in the state, in a batch and in a
    /// request. It is a factor for estimating memory.</summary>
    public const int CopiesOfRecords = 4;

    public static Attempt Run(RegistryRoute route, string contentType, RegistryCall call)
    {
        try
        {
            long storedBefore = call.State.Bytes;
            object? value = route.Handle(call);

            // A route can return a lazy sequence. Evaluate it now, because an error in it must be known before the HTTP
            // status is sent.
            value = value is IEnumerable items and not (string or JsonMap) ? ToList(items, call.Change.Limit) : value;
            RequireRoom(call, storedBefore);
            return Succeed(value, contentType, call);
        }
        catch (Exception error) when (error is RegistryException or FormatException)
        {
            RegistryResponse response = RegistryResponse.Of(RejectionOf(error), call.Request.Accept);
            return new Attempt(response, null, response.Body.Length);
        }
    }

    private static List<object?> ToList(IEnumerable items, WorkLimit limit)
    {
        List<object?> list = [];
        foreach (object? item in items)
        {
            limit.Step();
            limit.Hold(item is JsonMap ? Footprint.EntryBytes : 2 * IntPtr.Size);
            list.Add(item);
        }

        return list;
    }

    private static void RequireRoom(RegistryCall call, long storedBefore)
    {
        long max = call.Change.Options.Limits.MaxStoredBytes;
        if (call.State.Bytes > Math.Max(max, storedBefore))
        {
            throw RegistryError.TooLarge.With(
                $"The registry has reached the limit of {max} bytes of memory for stored schemas. Delete versions "
                + "permanently, or give the nodes more memory");
        }
    }

    private static Attempt Succeed(object? value, string contentType, RegistryCall call)
    {
        RegistryChange? change = call.Change.Records.Count > 0 ? call.Change : null;
        long recordBytes = CopiesOfRecords * call.Change.Records.Sum(record => record.Bytes);
        RegistryResponse response = new(value is null ? 204 : 200, contentType, [])
        {
            Changes = call.Change.Records.ConvertAll(SubjectChange.Of),
            Warning = call.Warning,
            Proposal = call.Proposal,
        };
        long size = Footprint.Of(value);
        if (size > ResponseChunks.MaxWholeBytes && call.Request.Budget is not null)
        {
            RegistryResponse streamed = response with { Pieces = ResponseChunks.Of(value!) };
            return new Attempt(streamed, change, recordBytes + Math.Min(size, call.Change.Limit.HeldBytes));
        }

        byte[] body = value is null ? [] : Encoding.UTF8.GetBytes(value as string ?? JsonText.Print(value));
        return new Attempt(response with { Body = body }, change, recordBytes + body.Length);
    }

    private static RegistryException RejectionOf(Exception error) => error switch
    {
        RegistryException rejection => rejection,
        LimitException { Kind: LimitKind.Memory } => RegistryError.TooLarge.With(
            $"The request exceeds the limit of memory for one registry request. It is {error.Message}"),
        LimitException => RegistryError.InvalidSchema.With($"The request is {error.Message}"),
        _ => RegistryError.BadRequest.With(error.Message),
    };
}
