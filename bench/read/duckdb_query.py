"""Run SQL in DuckDB on one thread, and print its seconds and rows as JSON.

Usage: duckdb_query.py DATABASE SQL

The time omits the start of Python, which DuckDB's own command does not need.
"""

import json
import sys
import time

import duckdb


def main(database: str, sql: str) -> None:
    start = time.perf_counter()
    with duckdb.connect(database, config={"threads": 1}) as connection:
        connection.execute("SET enable_progress_bar = false")  # it would go to the standard output
        cursor = connection.execute(sql)
        names = [column[0] for column in cursor.description]
        rows = cursor.fetchall()
        seconds = time.perf_counter() - start

    objects = [dict(zip(names, row, strict=True)) for row in rows]
    json.dump({"seconds": seconds, "rows": objects}, sys.stdout)


if __name__ == "__main__":
    main(*sys.argv[1:])
