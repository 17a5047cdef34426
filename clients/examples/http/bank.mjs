// Moves money between accounts until you press Enter, and checks a watch of them.
//
// Usage: node bank.mjs URL [URL ...]
// With TLS, set CAIRN_TOKEN, and NODE_EXTRA_CA_CERTS to the cluster's CA.

import assert from "node:assert/strict";
import { randomInt, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const SERVERS = process.argv.slice(2);
const HEADERS = process.env.CAIRN_TOKEN ? { Authorization: `Bearer ${process.env.CAIRN_TOKEN}` } : {};
const ACCOUNTS = [0, 1, 2, 3, 4].map((i) => `bank/account/${i}`);
const LOG = `bank/log/${randomUUID()}/`;

function requireTemporary(answer) {
  assert(["unavailable", "undetermined", "conflict"].includes(answer.error), answer.message);
}

/** fetch reports a network failure as an error with a cause. */
function requireNetworkError(error) {
  if (!error.cause) throw error;
  console.error("retrying after", error.cause.message);
}

/** Tries the servers in turn until there is a definite answer. The request must be safe to repeat. */
async function call(path, body) {
  for (let attempt = 0; ; attempt++) {
    try {
      const url = `${SERVERS[attempt % SERVERS.length]}/v1/${path}`;
      const response = await fetch(url, { method: "POST", headers: HEADERS, body: JSON.stringify(body) });
      const answer = await response.json();
      if (response.ok || answer.error === "condition_failed") return answer;
      requireTemporary(answer);
    } catch (error) {
      requireNetworkError(error);
    }
    await sleep(200);
  }
}

async function commit(expected, values) {
  const answer = await call("txn/commit", {
    conditions: expected.map(([key, equals]) => ({ key, equals })),
    writes: values.map(([key, value]) => ({ key, value: String(value) })),
    idempotency_key: randomUUID(),
  });
  return !answer.error;
}

async function transferUntilEnter() {
  let stopped = false;
  process.stdin.once("data", () => (stopped = true));
  let count = 0;
  while (!stopped) {
    const first = randomInt(5);
    const [source, target] = [ACCOUNTS[first], ACCOUNTS[(first + randomInt(1, 5)) % 5]];
    const [from, to] = (await call("txn/batch-get", { keys: [source, target] })).values;
    const writes = [[source, Number(from) - 1], [target, Number(to) + 1], [`${LOG}last`, count + 1]];
    if (await commit([[source, from], [target, to]], writes)) count++;
    await sleep(100);
  }
  process.stdin.destroy();
  await commit([], [[`${LOG}end`, count]]);
}

async function* events(response) {
  if (!response.ok) return requireTemporary(await response.json());
  let rest = "";
  for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
    const blocks = (rest + text).split("\n\n");
    rest = blocks.pop();
    for (const block of blocks) yield Object.fromEntries(block.split("\n").map((line) => line.split(/: (.*)/s, 2)));
  }
}

/** Yields each commit's changes once, and resumes on the next server after a failure. */
async function* watch(position) {
  for (let attempt = 0; ; attempt++) {
    try {
      const url = `${SERVERS[attempt % SERVERS.length]}/v1/watch?prefix=bank/`;
      let changes = [];
      for await (const event of events(await fetch(url, { headers: { ...HEADERS, "Last-Event-ID": position } }))) {
        const data = JSON.parse(event.data);
        if (event.event === "error") requireTemporary(data);
        changes = changes.concat(data.changes ?? []);
        if (event.id) {
          yield changes;
          [position, changes] = [event.id, []];
        }
      }
    } catch (error) {
      requireNetworkError(error);
    }
    await sleep(200);
  }
}

await commit(ACCOUNTS.map((key) => [key, null]), ACCOUNTS.map((key) => [key, 100]));
const start = await call("txn/batch-get", { keys: ACCOUNTS });
const state = Object.fromEntries(ACCOUNTS.map((key, i) => [key, Number(start.values[i])]));
const transfers = transferUntilEnter();
let seen = 0;
for await (const changes of watch(start.timestamp)) {
  const values = Object.fromEntries(changes.map(({ key, value }) => [key, Number(value)]));
  Object.assign(state, values);
  assert.equal(ACCOUNTS.reduce((sum, key) => sum + state[key], 0), 500);
  if (`${LOG}last` in values) {
    assert.equal(values[`${LOG}last`], ++seen, "a transfer is missing or repeated");
    console.log(`transfer ${seen}`);
  }
  if (`${LOG}end` in values) break;
}
await transfers;
assert.equal(state[`${LOG}end`], seen, "the last transfer is missing");
console.log("the total held, and the watch saw every transfer once");
