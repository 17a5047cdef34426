"""Moves money between accounts until you press Enter, and checks a watch of them.

Usage: python3 bank.py URL [URL ...]
With TLS, set CAIRN_TOKEN, and SSL_CERT_FILE to the cluster's CA.
"""

import http.client
import itertools
import json
import os
import random
import ssl
import sys
import threading
import time
import urllib.error
import urllib.request
import uuid

SERVERS = sys.argv[1:]
HEADERS = {"Authorization": "Bearer " + os.environ["CAIRN_TOKEN"]} if "CAIRN_TOKEN" in os.environ else {}
TLS = ssl.create_default_context()
ACCOUNTS = [f"bank/account/{i}" for i in range(5)]
LOG = f"bank/log/{uuid.uuid4()}/"
NETWORK_ERRORS = (OSError, http.client.HTTPException)
TEMPORARY = ("unavailable", "undetermined", "conflict")


def send(server: str, path: str, body: dict | None, headers: dict) -> http.client.HTTPResponse:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"{server}/v1/{path}", data, HEADERS | headers)
    try:
        return urllib.request.urlopen(request, timeout=60, context=TLS)
    except urllib.error.HTTPError as response:
        return response


def call(path: str, body: dict) -> dict:
    """Tries the servers in turn until there is a definite answer. The request must be safe to repeat."""
    for server in itertools.cycle(SERVERS):
        try:
            with send(server, path, body, {}) as response:
                answer = json.load(response)
            if answer.get("error") in (None, "condition_failed"):
                return answer
            require_temporary(answer)
        except NETWORK_ERRORS as error:
            print("retrying after", error, file=sys.stderr)
        time.sleep(0.2)


def require_temporary(answer: dict) -> None:
    if answer["error"] not in TEMPORARY:
        raise RuntimeError(answer)


def commit(expected: dict, values: dict) -> bool:
    return "error" not in call("txn/commit", {
        "conditions": [{"key": key, "equals": value} for key, value in expected.items()],
        "writes": [{"key": key, "value": str(value)} for key, value in values.items()],
        "idempotency_key": str(uuid.uuid4()),
    })


def transfer_until(stop: threading.Thread) -> None:
    count = 0
    while stop.is_alive():
        source, target = random.sample(ACCOUNTS, 2)
        old = dict(zip((source, target), call("txn/batch-get", {"keys": [source, target]})["values"]))
        if commit(old, {source: int(old[source]) - 1, target: int(old[target]) + 1, LOG + "last": count + 1}):
            count += 1
        time.sleep(0.1)
    commit({}, {LOG + "end": count})


def watch(position: str):
    """Yields each commit's changes once, and resumes on the next server after a failure."""
    for server in itertools.cycle(SERVERS):
        try:
            with send(server, "watch?prefix=bank/", None, {"Last-Event-ID": position}) as response:
                if response.status != 200:
                    require_temporary(json.load(response))
                event, changes = {}, []
                for line in response:
                    name, _, value = line.rstrip(b"\n").partition(b": ")
                    if name:
                        event[name] = value
                        continue
                    data = json.loads(event[b"data"])
                    if event[b"event"] == b"error":
                        require_temporary(data)
                    changes += data.get("changes", [])
                    if b"id" in event:
                        yield changes
                        position, changes = event[b"id"].decode(), []
                    event = {}
        except NETWORK_ERRORS as error:
            print("resuming after", error, file=sys.stderr)
        time.sleep(0.2)


def main() -> None:
    commit(dict.fromkeys(ACCOUNTS), dict.fromkeys(ACCOUNTS, 100))
    start = call("txn/batch-get", {"keys": ACCOUNTS})
    state = dict(zip(ACCOUNTS, start["values"]))
    stop = threading.Thread(target=os.read, args=(0, 1), daemon=True)
    stop.start()
    threading.Thread(target=transfer_until, args=(stop,), daemon=True).start()
    seen = 0
    for changes in watch(start["timestamp"]):
        values = {change["key"]: change["value"] for change in changes}
        state |= values
        assert sum(int(state[key]) for key in ACCOUNTS) == 500, state
        if LOG + "last" in values:
            seen += 1
            assert int(values[LOG + "last"]) == seen, "a transfer is missing or repeated"
            print("transfer", seen, flush=True)
        if LOG + "end" in values:
            assert int(values[LOG + "end"]) == seen, "the last transfer is missing"
            print("the total held, and the watch saw every transfer once")
            return


if __name__ == "__main__":
    main()
