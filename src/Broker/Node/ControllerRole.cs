using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Liveness;
using KRaftSharp.Broker.Membership;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Quorum.Controller;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;

namespace KRaftSharp.Broker.Node;

/// <summary>The controller role of a node and its request handlers.</summary>
internal sealed class ControllerRole
{
    private readonly ControllerRegistrar _registrar;
    private readonly ControllerChannel _channel;

    public ControllerRole(NodeCore core, SilenceDetector? silence, QuorumController controller)
    {
        Controller = controller;
        NodeConfig config = core.Config;
        _channel = core.NewControllerChannel("controller-registration");
        _registrar = new ControllerRegistrar(
            config, core.Environment.Random.NextUuid(), _channel, core.Conditions, core.Environment.OnFatalError);
        HandlerTable table = ControllerApis.NewTable(core.NewApiServices(), controller, silence, core.RequestLogger);
        Processor = new RequestProcessor(table, core.Environment.Time, core.RequestLogger)
        {
            ConnectionClosed = connection =>
            {
                silence?.ConnectionClosed(connection.Id);
                controller.ConnectionClosed(connection.Id);
            },
            OnFatalError = core.Environment.OnFatalError,
            NewWatcher = core.Watching.NewWatcher,
            LoginFailed = core.Watching.OnLoginFailed,
        };
    }

    public QuorumController Controller { get; }

    public RequestProcessor Processor { get; }

    public void Start(MetadataLoader loader)
    {
        Controller.Start();
        loader.Subscribe(_registrar);
    }

    public bool IsRegisteredIn(MetadataImage image) => _registrar.IsRegisteredIn(image);

    public void ControllerChanged() => _channel.ControllerChanged();

    public void Shutdown()
    {
        _channel.Dispose();
        Controller.Shutdown();
    }
}
