using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="TransactionRoutes"/>.</summary>
internal static class TransactionDocument
{
    public static RouteDocument Transact => new("transact", KeyValueDocument.Tag, "Compare, read and write several keys")
    {
        Description = "If all comparisons hold, the store executes `then`, and otherwise `else`, in one step. A branch may write "
            + "each key once. The status is 200 for both branches. Numbers may also be given as strings.",
        Parameters = [IdempotencyHeader.Parameter],
        JsonBody = Fields(
            "A transaction.",
            ("if", List("The comparisons.", Comparison)),
            ("then", List("The operations if all comparisons hold.", Operation)),
            ("else", List("The operations otherwise.", Operation))),
        ReadJson = RequestBody.ReadTransactionAsync,
        BodyExample = JsonNode.Parse(
            """{"if":[{"key":"colour","version":0}],"then":[{"put":"colour","text":"red"}],"else":[{"get":"colour"}]}"""),
        Answer = "One of the branches was executed.",
        Example = new TransactionAnswer(
            Succeeded: false,
            [new OperationAnswer([new("colour", [.. "red"u8], Revision: 12, CreateRevision: 9, Version: 2, Lease: 0)], 0, false)],
            Index: 15),
        Problems = KeyValueDocument.Writing(new()
        {
            [404] = "A put names a lease that has ended. Nothing was changed.",
            [413] = $"A value is too large, or the body exceeds {ApiLimits.MaxTransactionBytes} bytes. Nothing was changed.",
            [415] = ApiDocument.NotJson,
            [507] = KeyValueDocument.NoSpace,
        }),
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [400] = new("Invalid body", "The transaction writes the key 'colour' twice; put or delete each key once."),
            [404] = LeaseDocument.NoSuchLease,
            [413] = new("Value too large", RequestBody.ValueTooLarge().Message),
        },
    };

    public static RouteDocument DeletePrefix => new("deleteKeys", KeyValueDocument.Tag, "Delete the keys with a prefix")
    {
        Description = $"Deletes them in one revision. More than {KeyValueStore.MaxDeletedKeys} keys need a `limit`.",
        Parameters =
        [
            ApiDocument.Required(
                "prefix",
                "The start of the keys. It must not be empty; only a transaction can delete all keys.",
                ApiDocument.Text(),
                "col"),
            ApiDocument.Query("limit", "Delete only the first keys, at most so many.", ApiDocument.Integer(), 1000),
            IdempotencyHeader.Parameter,
        ],
        Answer = "The keys were deleted, if there were any.",
        Example = new DeletedAnswer("col", Deleted: 1, More: false, Index: 15),
        Problems = KeyValueDocument.Writing([]),
    };

    private static OpenApiSchema Comparison => Fields(
        "A key, and one field with which to compare it. The numbers of a missing key are 0; no comparison of its value holds.",
        ("key", ApiDocument.Text("The key.")),
        ("operator", new OpenApiSchema { Type = JsonSchemaType.String, Enum = ["=", "!=", "<", ">"], Default = "=" }),
        ("value", Base64),
        ("text", ApiDocument.Text("The value, as text.")),
        ("version", ApiDocument.Integer("The number of puts since the key was created.")),
        ("createRevision", ApiDocument.Integer("The log index of the put that created it.")),
        ("revision", ApiDocument.Integer("The log index of its last put.")),
        ("lease", ApiDocument.Integer("Its lease; 0 for none.")));

    private static OpenApiSchema Operation => Fields(
        "One of `get`, `getPrefix`, `put`, `delete` and `deletePrefix`. It sees the changes of the operations before it.",
        ("get", ApiDocument.Text("Reads this key.")),
        ("getPrefix", ApiDocument.Text("Reads a page of the keys with this prefix.")),
        ("put", ApiDocument.Text("Sets this key to `value` or `text`.")),
        ("delete", ApiDocument.Text("Deletes this key.")),
        ("deletePrefix", ApiDocument.Text("Deletes the keys with this prefix, which must not be empty.")),
        ("value", Base64),
        ("text", ApiDocument.Text("The value, as text.")),
        ("lease", ApiDocument.Integer("The lease with which the key of `put` ends.")),
        ("ttlMs", ApiDocument.Integer("The milliseconds after which the key of `put` is deleted. Excludes `lease`.")),
        ("limit", ApiDocument.Integer("Maximum number of keys with the prefix.")),
        ("after", ApiDocument.Text("The key after which `getPrefix` begins.")));

    private static OpenApiSchema Base64 =>
        new() { Type = JsonSchemaType.String, Format = "byte", Description = "The value, in Base64." };

    private static OpenApiSchema List(string description, OpenApiSchema item) =>
        new() { Type = JsonSchemaType.Array, Description = description, Items = item, MaxItems = Transaction.MaxOperations };

    private static OpenApiSchema Fields(string description, params (string Name, OpenApiSchema Schema)[] fields) => new()
    {
        Type = JsonSchemaType.Object,
        Description = description,
        Properties = fields.ToDictionary(field => field.Name, IOpenApiSchema (field) => field.Schema),
    };
}
