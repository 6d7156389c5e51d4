using System.Text.Json.Nodes;
using Raft.Releases.Surfaces;
using Xunit;

namespace Raft.Releases.Tests;

/// <summary>Which changes of an OpenAPI document count as a break.</summary>
public sealed class BreakTests
{
    private const string Document = """
        {"paths":{"/a":{"post":{
          "parameters":[{"in":"query","name":"q","required":false,"schema":{"type":"string","enum":["x","y"]}}],
          "requestBody":{"content":{"json":{"schema":{"type":"object","properties":{"n":{}},"required":["n"]}}}},
          "responses":{"200":{"content":{"json":{"schema":{"$ref":"#/components/schemas/A"}}}},"404":{}}}}},
         "components":{"schemas":{"A":{"type":"object","required":["id"],"properties":{"id":{"type":"integer"}}}}}}
        """;

    [Theory]
    [InlineData("'/a'", "'/b'", "lost: POST /a")]
    [InlineData("'404'", "'410'", "lost: POST /a 404")]
    [InlineData("'x','y'", "'x'", "lost: POST /a query q may be y")]
    [InlineData("'required':false", "'required':true", "new: POST /a requires query q")]
    [InlineData("{}},'required':['n'", "{},'m':{}},'required':['n','m'", "new: POST /a body json requires .m")]
    [InlineData("'id':{", "'key':{", "lost: schema A .id is integer")]
    [InlineData("'integer'", "'string'", "lost: schema A .id is integer")]
    [InlineData("'integer'", "['integer','null']", "new: schema A .id requires a check for null")]
    [InlineData("['id']", "[]", "new: schema A .id requires a check for absence")]
    public void A_loss_or_a_new_demand_is_a_break(string before, string after, string expected) =>
        Assert.Contains(expected, Breaks(before, after));

    [Theory]
    [InlineData("'x','y'", "'x','y','z'")]
    [InlineData("['n']", "[]")]
    [InlineData("'id':{", "'more':{'type':['string','null']},'id':{")]
    [InlineData("'/a'", "'/b':{'get':{'parameters':[{'in':'query','name':'q','required':true,'schema':{}}]}},'/a'")]
    public void An_addition_or_a_dropped_demand_is_none(string before, string after) => Assert.Empty(Breaks(before, after));

    private static IEnumerable<string> Breaks(string before, string after)
    {
        var changed = Document.Replace(before.Replace('\'', '"'), after.Replace('\'', '"'), StringComparison.Ordinal);
        Assert.NotEqual(Document, changed);
        return Records.Breaks(Facts(Document), Facts(changed));
    }

    private static string[] Facts(string document) => [.. new OpenApiFacts(JsonNode.Parse(document)!).All];
}
