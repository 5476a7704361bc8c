"""Runs modules of Django's own tests on SQLite and with the manual's backend. Also the settings module and the runner of those tests."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from django.test.runner import DiscoverRunner
from django.test.utils import iter_test_cases  # type: ignore[attr-defined]

import settings
from suite_results import PASSED, SKIPPED, compare

MODULES = "transactions transaction_hooks lookup aggregation timezones dates datetimes db_functions"
DOCUMENTED = r"no such function: (django_\w+|BITXOR|LPAD|RPAD|REPEAT|MD5|SHA\d+)|invalid REGEXP pattern"
CHECKS_SQL_TEXT = r'count\("extract"\)'

SECRET_KEY = "not secret"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
USE_TZ = False
TEST_RUNNER = "suite.Runner"
DATABASES: dict[str, Any] = {alias: {"ENGINE": "django.db.backends.sqlite3"} for alias in ("default", "other")}
if os.environ.get("SUITE_RESULTS") == "quorlite.json":
    DATABASES["default"] = {**settings.DATABASES["default"], "TEST": {"NAME": settings.DATABASES["default"]["NAME"]}}


class Runner(DiscoverRunner):
    def run_suite(self, suite: Any, **options: Any) -> Any:
        results = {test.id(): PASSED for test in iter_test_cases(suite)}
        outcome = super().run_suite(suite, **options)
        results |= {test.id(): SKIPPED for test, _ in outcome.skipped}
        # Failed assertions come last, so that a documented error in one subtest cannot hide a wrong result in another.
        for test, trace in outcome.errors + outcome.failures:
            name = getattr(test, "test_case", test).id()
            assert name in results, trace  # the set-up of a class has failed
            results[name] = trace.rsplit('  File "', 1)[-1]
        Path(os.environ["SUITE_RESULTS"]).write_text(json.dumps(results))
        return outcome


def run(output: str) -> Any:
    command = [sys.executable, os.environ["FRAMEWORKS"] + "/django-tests/runtests.py", "--settings=suite", "--parallel=1", "--keepdb"]
    done = subprocess.run(
        command + MODULES.split(), env={**os.environ, "SUITE_RESULTS": output, "PYTHONPATH": "."}, capture_output=True, text=True, check=False
    )
    assert Path(output).exists(), done.stderr[-5000:]
    return json.loads(Path(output).read_text())


if __name__ == "__main__":
    compare(run("sqlite.json"), run("quorlite.json"), f"{DOCUMENTED}|{CHECKS_SQL_TEXT}")
