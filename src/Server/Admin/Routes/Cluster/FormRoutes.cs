using KRaftSharp.Broker.Config;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes that let the console's forms use the same rules as the CLI, such as that for units. They change
/// nothing.</summary>
internal sealed class FormRoutes(AdminServices services)
{
    private const int MaxSubjects = 50;

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/config-value", Right.PerItem, "A setting's value with a unit, as a number and in words.", Value)
        {
            Response = FormJson.Default.ConfigValueData,
            Query = [new("name", "string", "The setting."), new("value", "string", "A value such as 30d or 10GB.")],
        },
        new("POST", "/v1/schema-reasons", Right.OfRegistry,
            "The messages of a failed compatibility check in plain words, with remedies.", ExplainAsync)
        { Body = FormJson.Default.SchemaMessagesBody, Response = FormJson.Default.IReadOnlyListSchemaReason },
        new("GET", "/v1/topics/{topic_name}/forms", Right.DescribeTopic,
            "The form in which to write a topic's keys and values, and their subjects.", FormsAsync)
        { Response = FormJson.Default.RecordFormsData },
        new("GET", "/v1/client-listeners", Right.DescribeCluster,
            "The bootstrap servers, security protocol and SASL mechanisms of each listener.", Listeners)
        { Response = FormJson.Default.ListClientListenerData },
    ];

    private static ValueTask<AdminResponse> Value(AdminCall call)
    {
        string name = call.Query("name") ?? "";
        try
        {
            string value = ConfigUnits.ResolveTyped(name, call.Query("value") ?? "");
            ConfigValueData data = new(value, ConfigUnits.InWords(name, value));
            return new(AdminResponse.Ok(data, FormJson.Default.ConfigValueData));
        }
        catch (FormatException error)
        {
            throw AdminHttpException.BadRequest(error.Message);
        }
    }

    private static async ValueTask<AdminResponse> ExplainAsync(AdminCall call)
    {
        call.Caller.Require(AclOperation.Read, AclResourceType.Topic, SchemasTopic.Name);
        SchemaMessagesBody body = await call.ReadAsync(FormJson.Default.SchemaMessagesBody);
        return AdminResponse.Ok(
            SchemaReasons.Explain(body.Messages.OfType<string>()), FormJson.Default.IReadOnlyListSchemaReason);
    }

    private async ValueTask<AdminResponse> FormsAsync(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        NewestRecords newest = await services.Forms.NewestAsync(call, topic, isFresh: true);
        return AdminResponse.Ok(
            new(await OfPartAsync(isKey: true), await OfPartAsync(isKey: false)), FormJson.Default.RecordFormsData);

        async Task<PartFormData> OfPartAsync(bool isKey)
        {
            string[] ofTypes = services.Forms.MayReadSchemas(call)
                ? await services.Registry.Api.SubjectsOfTypesAsync(topic.Name, isKey)
                : [];
            TopicForm form = await services.Forms.DecideAsync(call, topic.Name, isKey, newest);
            return new(
                form.HasId ? "schema" : form.Form?.ToString().ToLowerInvariant(), form.Reason, form.Subject,
                [.. ofTypes.Prepend(form.Subject).OfType<string>().Distinct().Take(MaxSubjects)]);
        }
    }

    private ValueTask<AdminResponse> Listeners(AdminCall call)
    {
        var listeners =
            from broker in services.Image.Cluster.Brokers.Values
            from endpoint in broker.Listeners.Values
            group $"{HostText.Bracket(endpoint.Host)}:{endpoint.Port}" by endpoint.Name into addresses
            let config = new ListenerConfig(services.Node.Config, addresses.Key)
            orderby config.Name == services.InterBrokerListener
            select new ClientListenerData(
                config.Name, config.Protocol, string.Join(',', addresses),
                config.UsesSasl ? config.GetList("sasl.enabled.mechanisms") : []);
        return new(AdminResponse.Ok(listeners.ToList(), FormJson.Default.ListClientListenerData));
    }
}
