using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Membership;

/// <summary>The broker's side of its membership in the cluster (KIP-631): registration, heartbeats, unfencing and
/// controlled shutdown.</summary>
/// <remarks>
/// <para>A broker that starts registers with the controller. If the record of that registration has the offset 500, the
/// broker's epoch is 500. The broker is still fenced: it leads nothing, and clients do not see it. Its heartbeats
/// report how far it has replayed the metadata. At offset 500 it knows all that happened before its start, and asks to
/// be unfenced.</para>
/// <para>If its heartbeats stop for broker.session.timeout.ms, the controller fences it again. For a shutdown, it asks
/// the controller to move its leaderships, and waits for the permission to stop.</para>
/// <para>Runs on one strand. It sends a heartbeat in each interval, and at once after a change that the controller
/// waits for. See "Calls to the controller" in docs/internals/broker.md.</para>
/// </remarks>
internal sealed class BrokerLifecycle : IMetadataSubscriber, IDisposable
{
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    private readonly NodeConfig _config;
    private readonly BrokerIdentity _identity;
    private readonly ControllerChannel _controller;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<Exception> _fault;
    private readonly ConditionBoard _conditions;
    private readonly Strand _strand;
    private readonly ITimer _timer;
    private readonly TimeSpan _interval;
    private readonly TimeSpan _timeout;
    private readonly TaskCompletionSource _mayServe = new();
    private readonly TaskCompletionSource _unfenced = new();
    private readonly TaskCompletionSource _shutDown = new();
    private Phase _phase = Phase.Unregistered;
    private long _epoch = -1;
    private long _metadataOffset = -1;
    private (long Epoch, bool IsPending) _announcement = (-1, false);
    private long _previousEpoch;
    private long _sentMs;
    private TimeSpan _backoff = Retry;
    private int _offlineSent;
    private bool _isInFlight;
    private bool _sendAgain;
    private bool _isDisposed;
    private bool _isCaughtUp;
    private volatile bool _isOperatorFenced;

    public BrokerLifecycle(
        NodeConfig config, BrokerIdentity identity, ControllerChannel controller, TimeProvider time, ILogger logger,
        ConditionBoard conditions, Action<Exception> onFatalError)
    {
        _config = config;
        _identity = identity;
        _controller = controller;
        _time = time;
        _logger = logger;
        _conditions = conditions;
        _fault = onFatalError;
        _previousEpoch = identity.PreviousEpoch;
        _strand = new Strand { OnFatalError = onFatalError };
        _interval = TimeSpan.FromMilliseconds(config.GetInt("broker.heartbeat.interval.ms"));
        _timeout = TimeSpan.FromMilliseconds(config.GetInt("broker.session.timeout.ms"));
        _timer = time.CreateTimer(
            static lifecycle => ((BrokerLifecycle)lifecycle!).OnTimer(), this, Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    private enum Phase
    {
        Unregistered,
        CatchingUp,
        Running,
        ShuttingDown,
        Ended,
    }

    /// <summary>The broker epoch, or -1 while unregistered. Any thread.</summary>
    public long Epoch => Volatile.Read(ref _epoch);

    /// <summary>The number of Kafka's BrokerState, for metrics. Any thread.</summary>
    public int State => _phase switch
    {
        Phase.Running => 3,
        Phase.ShuttingDown => 6,
        Phase.Ended => 7,
        _ => _isCaughtUp ? 2 : 1,
    };

    /// <summary>Completes at the same time as <see cref="Unfenced"/>. Unlike that task, it stays pending if the start
    /// fails or is stopped.</summary>
    public Task MayServe => _mayServe.Task;

    /// <summary>Completes when the metadata shows this broker unfenced.</summary>
    public Task Unfenced => _unfenced.Task;

    /// <summary>True while an operator keeps the broker fenced. Any thread.</summary>
    public bool IsOperatorFenced => _isOperatorFenced;

    /// <summary>Sends a pulse with the new broker epoch to each voter, and calls back. The broker stays fenced until
    /// then. The voters can only replace a silent broker early if they have heard its epoch (see
    /// <c>SilenceDetector</c>).</summary>
    public Action<Action>? Announce { get; set; }

    private bool IsBackingOff => _backoff > Retry;

    public void Start() => _strand.Post(SendNext);

    /// <summary>Sets or clears the operator's fence. It does not survive a restart.</summary>
    public void SetOperatorFence(bool isFenced) => _strand.Post(() =>
    {
        _isOperatorFenced = isFenced;
        SendNext();
    });

    /// <summary>Contacts the controller now, because the active controller may have changed.</summary>
    public void ControllerChanged() => _strand.Post(SendNext);

    /// <summary>Reports a failed or cordoned log directory to the controller now.</summary>
    public void DirectoriesChanged() => ControllerChanged();

    /// <summary>Hands over leadership. Completes when the controller allows the shutdown.</summary>
    public Task ShutDownAsync()
    {
        _strand.Post(() =>
        {
            if (_phase is Phase.CatchingUp or Phase.Running)
            {
                _phase = Phase.ShuttingDown;
                SendNext();
            }
            else
            {
                End();
            }
        });
        return _shutDown.Task;
    }

    /// <summary>Stops the heartbeats. If the broker is still starting, its start fails with the error. Otherwise the
    /// error is fatal for the node.</summary>
    public void Abort(Exception error) => _strand.Post(() =>
    {
        _phase = Phase.Ended;
        if (!_unfenced.TrySetException(error))
        {
            _fault(error);
        }
    });

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) =>
        _strand.Post(() => OnImage(image));

    public void Dispose() => _strand.Post(() =>
    {
        _isDisposed = true;
        _timer.Dispose();
        End();
    });

    private void OnImage(MetadataImage image)
    {
        _metadataOffset = image.Provenance.EndOffset - 1;
        BrokerRegistration? self = image.Cluster.Broker(_config.NodeId);
        bool isRegistered = self?.Epoch == _epoch && _epoch >= 0;
        if (_phase == Phase.CatchingUp && isRegistered)
        {
            _isCaughtUp = true;
            if (!self!.IsFenced)
            {
                _phase = Phase.Running;
                BrokerLogMessages.Unfenced(_logger, _config.NodeId, _epoch);
                _mayServe.TrySetResult();
                _unfenced.TrySetResult();
            }
            else if (!_isOperatorFenced && !IsBackingOff)
            {
                SendNext();
            }
        }
        else if (_phase == Phase.Running && isRegistered && self!.IsFenced)
        {
            // The broker is alive but fenced. Request unfencing, unless an operator set the fence.
            BrokerLogMessages.Fenced(_logger, _config.NodeId, _epoch);
            _phase = Phase.CatchingUp;
            SendNext();
        }
        else if (_phase == Phase.ShuttingDown)
        {
            SendNext();
        }
    }

    private void SendNext()
    {
        if (_isDisposed || _phase == Phase.Ended)
        {
            return;
        }

        AnnounceOnce();
        if (_isInFlight)
        {
            _sendAgain = true;
            return;
        }

        _isInFlight = true;
        if (_phase == Phase.Unregistered)
        {
            _controller.Send(Registration(), BrokerRegistrationRequest.HighestVersion, _timeout,
                response => _strand.Post(() => OnRegistered(response)));
        }
        else
        {
            // A heartbeat times out after half of the session timeout, and the next one uses a new connection. After a
            // short outage of the network, that is faster than TCP's next retry, which may come after the session has
            // ended. The second heartbeat also renews the session at a busy controller, which notes a heartbeat long
            // before it responds.
            _sentMs = _time.MonotonicMs();
            _controller.Send(Heartbeat(), BrokerHeartbeatRequest.HighestVersion, _timeout / 2,
                response => _strand.Post(() => OnHeartbeat(response)));
        }
    }

    // Calls Announce once for each broker epoch. That waits until the broker has caught up with the metadata, because
    // only then is it sure to know the voters.
    private void AnnounceOnce()
    {
        if (Announce is not null && _phase == Phase.CatchingUp && _metadataOffset >= _epoch
            && _announcement.Epoch != _epoch)
        {
            _announcement = (_epoch, IsPending: true);
            Announce(() => _strand.Post(() =>
            {
                _announcement.IsPending = false;
                SendNext();
            }));
        }
    }

    private BrokerRegistrationRequest Registration()
    {
        BrokerRegistrationRequest request = new()
        {
            BrokerId = _config.NodeId,
            ClusterId = _identity.ClusterId,
            IncarnationId = _identity.IncarnationId,
            Rack = _config.Rack,
            LogDirs = [.. _identity.Directories.Online],
            PreviousBrokerEpoch = _previousEpoch,
        };
        foreach (ListenerAddress listener in _config.AdvertisedListeners)
        {
            if (!_config.IsControllerListener(listener.Name))
            {
                request.Listeners.Add(new BrokerRegistrationRequest.Listener
                {
                    Name = listener.Name,
                    Host = listener.Host,
                    Port = (ushort)listener.Port,
                    SecurityProtocol = _config.ProtocolNumberOf(listener.Name),
                });
            }
        }

        foreach (FeatureDefinition feature in KnownFeatures.All)
        {
            request.Features.Add(new BrokerRegistrationRequest.Feature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.Supported.Min,
                MaxSupportedVersion = feature.Supported.Max,
            });
        }

        request.Features.Add(new() { Name = KnownFeatures.LogReports, MaxSupportedVersion = 1 });
        request.Features.Add(new() { Name = KnownFeatures.CopyOrigins, MaxSupportedVersion = 1 });
        if (_identity.MaxPartitions is { } limit)
        {
            request.Features.Add(PartitionLimit.ToFeature(limit));
        }

        return new Introduction(new ReplicaKey(_config.NodeId, default), _identity.History()).AddTo(request);
    }

    private BrokerHeartbeatRequest Heartbeat()
    {
        BrokerHeartbeatRequest request = new()
        {
            BrokerId = _config.NodeId,
            BrokerEpoch = _epoch,
            CurrentMetadataOffset = _metadataOffset,
            WantFence = _phase switch
            {
                Phase.CatchingUp => _isOperatorFenced || _metadataOffset < _epoch || _announcement.IsPending,
                Phase.Running => _isOperatorFenced,
                _ => false,
            },
            WantShutDown = _phase == Phase.ShuttingDown,
            OfflineLogDirs = [.. _identity.Directories.Offline],
            CordonedLogDirs = _identity.Directories.CordonedIds is { } cordoned ? [.. cordoned] : null,
            UnknownTags = OwnMessages.FileSettings.ToFields(FileSettings.OfBroker(_config.Properties)),
        };
        _offlineSent = request.OfflineLogDirs.Count;
        return request;
    }

    private void OnRegistered(RpcResult result)
    {
        using (result)
        {
            _isInFlight = false;
            Report("broker's registration", (result.Response as BrokerRegistrationResponse)?.ErrorCode, result);
            if (result.Response is BrokerRegistrationResponse { ErrorCode: ErrorCode.None } response)
            {
                Volatile.Write(ref _epoch, response.BrokerEpoch);
                _phase = _phase == Phase.Ended ? Phase.Ended : Phase.CatchingUp;
                _backoff = Retry;
                BrokerLogMessages.Registered(_logger, _config.NodeId, response.BrokerEpoch);
                SendNext();
                return;
            }

            // The backoff grows slowly, because after a crash the previous session usually ends within moments.
            _timer.Change(_backoff, Timeout.InfiniteTimeSpan);
            _backoff = TimeSpan.FromTicks(Math.Min(_backoff.Ticks * 5 / 4, MaxBackoff.Ticks));
        }
    }

    private void OnHeartbeat(RpcResult result)
    {
        using (result)
        {
            _isInFlight = false;
            Report("broker's heartbeat", (result.Response as BrokerHeartbeatResponse)?.ErrorCode, result);
            TimeSpan next = _interval;
            switch (result.Response as BrokerHeartbeatResponse)
            {
                case { ErrorCode: ErrorCode.None } response:
                    _backoff = Retry;
                    _identity.Directories.SetReportedCount(_offlineSent);
                    if (response.ShouldShutDown && _phase == Phase.ShuttingDown)
                    {
                        End();
                        return;
                    }

                    next = _phase is Phase.Running || _isOperatorFenced ? RestOfInterval() : Retry;
                    break;
                case { ErrorCode: ErrorCode.StaleBrokerEpoch or ErrorCode.BrokerIdNotRegistered } when
                    _phase is not (Phase.ShuttingDown or Phase.Ended):
                    BrokerLogMessages.RegistrationLost(_logger, _config.NodeId, _epoch);
                    Volatile.Write(ref _epoch, -1);
                    _previousEpoch = -1;
                    _phase = Phase.Unregistered;
                    _sendAgain = true;
                    break;
                case not null:
                    next = _backoff;
                    _backoff = TimeSpan.FromTicks(Math.Min(_backoff.Ticks * 2, _interval.Ticks));
                    break;
                case null:
                    next = Retry;
                    break;
            }

            if (_sendAgain)
            {
                _sendAgain = false;
                SendNext();
            }
            else if (!_isDisposed)
            {
                _timer.Change(next, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void Report(string work, ErrorCode? error, RpcResult result)
    {
        if (_phase != Phase.Ended)
        {
            // A refused registration is reported sooner than other failures. An operator is waiting for the start, and
            // a failover of the controller would not change the answer.
            bool isRefused = result.Response is BrokerRegistrationResponse refusal
                && !ErrorCodes.IsRetriable(refusal.ErrorCode);
            _conditions.ReportControllerRequest(
                work, (Enum?)error ?? result.Status, isRefused ? ConditionKind.RefusalMs : null);
        }
    }

    // Returns the time until the next heartbeat, counted from the sending of the last one. The controller counts the
    // session from the arrival of a heartbeat, so a late response must not delay the next one.
    private TimeSpan RestOfInterval() =>
        TimeSpan.FromMilliseconds(Math.Max(0, _interval.TotalMilliseconds - (_time.MonotonicMs() - _sentMs)));

    private void OnTimer() => _strand.Post(SendNext);

    private void End()
    {
        _phase = Phase.Ended;
        _shutDown.TrySetResult();
        _unfenced.TrySetCanceled();
    }
}
