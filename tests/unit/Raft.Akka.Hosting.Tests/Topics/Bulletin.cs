#pragma warning disable CA1050 // The types below the statements of a Program.cs have no namespace.

public interface INews;

public sealed record Bulletin(string Text) : INews;
