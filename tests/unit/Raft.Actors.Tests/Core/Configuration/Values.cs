using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Configuration;

/// <summary>The values of settings by their keys.</summary>
internal static class Values
{
    public static Dictionary<string, object?> Of(RaftSettings settings) => Setting.OfNode
        .Select(s => KeyValuePair.Create(s.Key, s.Property.GetValue(settings)))
        .Concat(Setting.OfClient
            .Where(s => s.IsClientsOwn)
            .Select(s => KeyValuePair.Create(s.Key, s.Property.GetValue(settings.Client))))
        .ToDictionary();

    /// <summary>Another value that is allowed beside the defaults of all other keys: numbers and times are lower.</summary>
    public static object OtherThan(object? value) => value switch
    {
        null => new ClusterId("other"),
        "" => "12-0a1b2c3d",
        GroupId => new GroupId("other"),
        bool flag => !flag,
        int and > 1 and < 10 and var number => number - 1,
        0L => 1L << 20,
        long number => number / 10 * 9,
        int number => number / 10 * 9,
        double number => number / 2,
        TimeSpan time => time == TimeSpan.Zero ? TimeSpan.FromMinutes(1) : time * 0.9,
        LeadershipPreference => LeadershipPreference.Avoid,
        LeaseReads => LeaseReads.All,
        StateStoreMode => StateStoreMode.Cache,
        _ => throw new NotSupportedException($"Say here what another value than {value} is."),
    };
}
