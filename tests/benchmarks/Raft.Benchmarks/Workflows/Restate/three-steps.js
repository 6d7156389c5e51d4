// ThreeSteps for Restate, whose nodes call this process. The argument is its port.
import { createServer } from "node:http2";
import { createEndpointHandler, workflow } from "@restatedev/restate-sdk";

async function run(ctx) {
  const first = await ctx.run("first", () => 1);
  const second = await ctx.run("second", () => 2);
  return first + second + (await ctx.run("third", () => 3));
}

const services = [workflow({ name: "ThreeSteps", handlers: { run } })];
createServer(createEndpointHandler({ services })).listen(Number(process.argv[2]), "127.0.0.1");
