using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

// The configuration files of release 0.2 name these classes, and operators have edited and kept the files.
#pragma warning disable IDE0130, IDE0161

namespace Raft.Programs.Dispatching
{
    [Obsolete("Only for hocon/common.conf of release 0.2.")]
    internal sealed class BatchingExecutor(Config config, IDispatcherPrerequisites prerequisites)
        : Actors.Remote.Dispatching.BatchingExecutor(config, prerequisites);
}

namespace Raft.Programs.Hosting
{
    [Obsolete("Only for hocon/common.conf of release 0.2.")]
    internal sealed class QuietScheduler(Config config, ILoggingAdapter log)
        : Actors.Remote.Dispatching.QuietScheduler(config, log);
}

namespace Raft.Programs.Remoting
{
    [Obsolete("Only for hocon/common.conf of release 0.2.")]
    internal sealed class TcpTransport(ActorSystem system, Config config) : Actors.Remote.Tcp.TcpTransport(system, config);
}
