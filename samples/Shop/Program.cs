// Takes orders over HTTP, ships them and notifies the customer: dotnet run --project samples/Shop
using System.Text.Json;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using Shop;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddKafka("kafka").AddSchemaRegistry("registry");
builder.Services.AddJsonSchemaSerde<Order>(JsonSerializerOptions.Web).AddTopicProducer<string, Order>("orders");
builder.Services.AddJsonSchemaSerde<Parcel>(JsonSerializerOptions.Web).AddTopicProducer<string, Parcel>("parcels");
builder.Services.AddKafkaWorker<Shipping>(groupId: "shipping", topic: "orders");
builder.Services.AddKafkaWorker<Notifying>(groupId: "notifying", topic: "parcels");
builder.Services.AddScoped<Warehouse>().AddSingleton<Mailboxes>();
builder.Services.AddHealthChecks().AddKafka();
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
});

WebApplication app = builder.Build();
app.MapPost("/orders", async (Order order, TopicProducer<string, Order> orders, CancellationToken aborted) =>
{
    await orders.SendAsync(order.Customer, order, cancellation: aborted);
    return Results.Accepted();
});
app.MapGet("/mail/{customer}", (string customer, Mailboxes mailboxes) => mailboxes.Read(customer));
app.MapHealthChecks("/health");

// The causes name hosts and topics, so keep this route away from the public.
app.MapHealthChecks("/health/details", new()
{
    ResponseWriter = (http, report) =>
        http.Response.WriteAsJsonAsync(new { Status = $"{report.Status}", report.Entries["kafka"].Description }),
});
app.Run();
