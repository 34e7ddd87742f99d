"""Calls the tools listed on stdin with the Python MCP SDK, then watches a run.

The SDK validates each result against the tool's schema. Output is JSON lines.
"""

import asyncio
import json
import sys

from mcp import Client

URI = "reflexr://default/home/runs/fir_1"


async def main(url: str) -> None:
    updated = asyncio.Event()

    async def on_message(message: object) -> None:
        if getattr(message, "method", "") == "notifications/resources/updated":
            updated.set()

    async with Client(url, message_handler=on_message) as client:
        tools = (await client.list_tools()).tools
        report = {"tools": len(tools), "results": {}}
        for name, arguments in json.load(sys.stdin):
            result = await client.call_tool(name, arguments)
            report["results"][name] = not result.is_error
        await client.subscribe_resource(URI)
        print(json.dumps(report), flush=True)
        await asyncio.wait_for(updated.wait(), 60)
        run = json.loads((await client.read_resource(URI)).contents[0].text)
        print(json.dumps(run["status"]), flush=True)


asyncio.run(main(sys.argv[1]))
