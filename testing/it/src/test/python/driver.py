"""Runs calls with TiKV's Python client, for ProcessDriver. Call.java describes them.

Usage: driver.py PD
"""

import asyncio
import sys

from tikv_client.asynchronous import RawClient, TransactionClient

LIMIT = 1000
MISSING = b"missing"

# The client panics when it drops a transaction that has not ended.
transactions = []


async def call_raw(raw, name, value, keys):
    match name:
        case "RAW_SCAN":
            return [key for key, _ in await raw.scan(keys[0], keys[1], LIMIT)]
        case "RAW_SCAN_KEYS":
            return await raw.scan_keys(keys[0], keys[1], LIMIT)
        case "RAW_GET":
            await raw.get(keys[0])
        case "RAW_BATCH_GET":
            await raw.batch_get(keys)
        case "RAW_PUT":
            await raw.put(keys[0], value)
        case "RAW_BATCH_PUT":
            await raw.batch_put({key: value for key in keys})
        case "RAW_DELETE":
            await raw.delete(keys[0])
        case "RAW_BATCH_DELETE":
            await raw.batch_delete(keys)
        case "RAW_DELETE_RANGE":
            await raw.delete_range(keys[0], keys[1])
        case _:
            raise ValueError(f"no call {name}")
    return []


async def read(snapshot, name, keys):
    match name:
        case "GET":
            return [await snapshot.get(key) or MISSING for key in reversed(keys)][::-1]
        case "BATCH_GET":
            found = dict(await snapshot.batch_get(keys))
            return [found.get(key, MISSING) for key in keys]
        case "SCAN":
            return [dict(await snapshot.scan(key, key + b"\0", LIMIT)).get(key, MISSING) for key in keys]
        case "SCAN_RANGE":
            return [key for key, _ in await snapshot.scan(keys[0], keys[1], LIMIT)]
        case "SCAN_KEYS":
            return await snapshot.scan_keys(keys[0], keys[1], LIMIT)
        case "EXISTS":
            return [key for key in keys if await snapshot.key_exists(key)]
        case _:
            raise ValueError(f"no call {name}")


async def call(client, raw, name, value, keys):
    if name.startswith("RAW_"):
        return await call_raw(raw, name, value, keys)
    if not name.endswith("TWO_PHASE"):
        return await read(client.snapshot(await client.current_timestamp(), False), name, keys)
    txn = await client.begin(name.startswith("PESSIMISTIC"))
    transactions.append(txn)
    for key in keys:
        await txn.put(key, value)
    await txn.commit()
    return []


async def report(client, raw, line):
    number, name, value, *keys = line.split()
    try:
        result = "ok " + b" ".join(await call(client, raw, name.decode(), value, keys)).decode()
    except Exception as error:  # the client has no more specific type
        result = "error " + " ".join(str(error).split())
    print("result", number.decode(), result, flush=True)


async def main(pd):
    client = await TransactionClient.connect([pd])
    raw = await RawClient.connect([pd])
    tasks = []
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        tasks.append(asyncio.create_task(report(client, raw, line)))


asyncio.run(main(sys.argv[1]))
