namespace Raft.Actors.Persistence.Plugins;

/// <summary>Carries what Akka.Persistence does not pass on from a request to the plugin's method for it.</summary>
internal sealed class RequestValue<T>
    where T : class
{
    private readonly AsyncLocal<T?> _value = new();

    public T? Value => _value.Value;

    /// <summary>Handles a request. The tasks that it starts keep the value.</summary>
    public bool With(T? value, Func<bool> receive)
    {
        _value.Value = value;
        try
        {
            return receive();
        }
        finally
        {
            _value.Value = null;
        }
    }
}
