using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Raft.ReplicatedActors.Workers;

#pragma warning disable RS0030 // Only a real process has workers. The simulation runs handlers on its own thread.

/// <summary>A thread of a <see cref="WorkerPool"/>. The pool's lock guards its properties.</summary>
internal sealed class Worker(WorkerPool pool)
{
    /// <summary>Some thirty such threads weigh as much as an ordinary one. With less, collections would wait for them.</summary>
    private const int Niceness = 15;

    private readonly object _signal = new();
    private Thread _thread = null!;
    private int _threadId;
    private bool _isWoken;

    /// <summary>What it runs; null between two stretches.</summary>
    public IWork? Work { get; private set; }

    /// <summary>When the stretch began.</summary>
    public long Since { get; private set; }

    /// <summary>How often the watchdog has seen the stretch. Unlike a clock, this stands still while the process does.</summary>
    public int Looks { get; set; }

    /// <summary>How often it has seen the stretch since it was overdue.</summary>
    public int OverdueLooks { get; set; }

    /// <summary>How often it has seen the stretch since its stack was too deep.</summary>
    public int DeepLooks { get; set; }

    /// <summary>Whether the thread ends after this stretch, whose stack, priority or interrupt would affect the next.</summary>
    public bool IsRetired { get; set; }

    public bool IsDemoted { get; private set; }

    public WorkerStack Stack { get; private set; }

    /// <summary>Whether the thread sleeps, or waits for a lock, an event or a task.</summary>
    public bool IsWaiting => (_thread.ThreadState & ThreadState.WaitSleepJoin) != 0;

    /// <summary>Starts the thread, with an ordinary stack if the system refuses a large one.</summary>
    /// <returns>False if the system refuses another thread.</returns>
    public bool TryStart() => TryStart(WorkerStack.Size) || TryStart(stackSize: 0);

    public void Begin(IWork? work, long now) => (Work, Since, Looks, OverdueLooks) = (work, now, 0, 0);

    public void Wake()
    {
        lock (_signal)
        {
            _isWoken = true;
            Monitor.Pulse(_signal);
        }
    }

    /// <summary>Waits for <see cref="Wake"/>, without spinning: the next command is at least a write to the disk away.</summary>
    /// <returns>False if the time has passed.</returns>
    public bool Wait(TimeSpan time)
    {
        lock (_signal)
        {
            if (!_isWoken) Monitor.Wait(_signal, time);
            var isWoken = _isWoken;
            _isWoken = false;
            return isWoken;
        }
    }

    /// <summary>Ends the thread's wait with an exception, whose stack trace shows where it waited.</summary>
    public void Interrupt()
    {
        IsRetired = true;
        _thread.Interrupt();
    }

    /// <summary>Leaves the processors to all other threads. On Linux, a process without privileges can't undo this.</summary>
    public void Demote()
    {
        (IsRetired, IsDemoted) = (true, true);
        if (!OperatingSystem.IsLinux()) _thread.Priority = ThreadPriority.Lowest;
        else if (_threadId != 0) _ = SetPriority(which: 0, _threadId, Niceness);
    }

    private bool TryStart(int stackSize)
    {
        try
        {
            _thread = new Thread(() => Run(isStackLarge: stackSize > 0), stackSize);
            (_thread.IsBackground, _thread.Name) = (true, "Actor handler");
            _thread.UnsafeStart();
            return true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    private void Run(bool isStackLarge)
    {
        if (isStackLarge) Stack = WorkerStack.OfThisThread();
        _threadId = ThreadId();
        var clean = ExecutionContext.Capture()!;
        while (true)
        {
            try
            {
                if (!RunNext()) return;
            }
            catch (ThreadInterruptedException)
            {
                // The handler returned just before its interrupt.
            }

            // What a handler has left in an AsyncLocal is not for the next one.
            ExecutionContext.Restore(clean);
        }
    }

    /// <summary>A variable of the loop would keep the last handler and its state alive while the worker is idle.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool RunNext()
    {
        var work = pool.Take(this);
        work?.Run();
        return work is not null;
    }

    private static int ThreadId()
    {
        try
        {
            return OperatingSystem.IsLinux() ? GetThreadId() : 0;
        }
        catch (Exception e) when (e is EntryPointNotFoundException or DllNotFoundException)
        {
            return 0;
        }
    }

    [DllImport("libc", EntryPoint = "gettid")]
    private static extern int GetThreadId();

    [DllImport("libc", EntryPoint = "setpriority")]
    private static extern int SetPriority(int which, int who, int priority);
}
