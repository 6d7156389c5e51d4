/** The nodes: { id, url, isUp }. */
export let nodes = [];

const TimeoutMs = 5000;
let next = 0;

/** Asks the node that served the page for the others. */
export async function start() {
  const answer = await fetch('/api/nodes');
  nodes = (await answer.json()).map(node => ({ ...node, isUp: true }));
}

/** Reads from another node each time, so that the page shows which ones are there. */
export function askNext(path) {
  next = (next + 1) % nodes.length;
  return ask('GET', path);
}

/**
 * Sends a request to a node, and to the next one if it does not answer. All attempts have the same key, so a deposit or transfer
 * is done once, even if the first node died after it had done it.
 */
export async function ask(method, path, body) {
  const headers = { 'Idempotency-Key': crypto.randomUUID() };
  if (body) headers['Content-Type'] = 'application/json';
  let failure = new Error('No node answers. Start the bank again.');
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[(next + i) % nodes.length];
    try {
      const answer = await fetch(
        node.url + path, { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(TimeoutMs) });
      node.isUp = true;
      if (answer.ok) return { node: answer.headers.get('Bank-Node'), body: answer.status === 204 ? null : await answer.json() };
      failure = new Error((await answer.json()).detail);
      if (answer.status < 500) break;
    } catch {
      node.isUp = false;
    }
  }
  throw failure;
}
