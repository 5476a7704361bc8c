"""Runs SQLAlchemy's dialect suite on SQLite and with the manual's dialect."""

import os
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

from database import engine
from suite_results import PASSED, SKIPPED, compare

DOCUMENTED = r"^ExceptionTest\.\w+: ValueError"

CONFTEST = """
import os
from sqlalchemy import Engine, event
import database
from sqlalchemy.testing.plugin.pytestplugin import *

# SQLite's own provisioning would attach a second file, and rewrite the URL.
from sqlalchemy.dialects.sqlite import provision
provision._format_url = lambda url, driver, ident: url
provision.post_configure_engine.for_db("sqlite")(lambda *arguments: None)

@event.listens_for(Engine, "do_connect")
def add_token(dialect, record, arguments, options):
    if dialect.driver != "pysqlite":
        options["auth_token"] = os.environ["SQL_TOKEN"]
"""

REQUIREMENTS = """
from sqlalchemy.testing import exclusions, requirements

class Requirements(requirements.SuiteRequirements):
    schemas = temporary_tables = temp_table_reflection = has_temp_table = exclusions.closed()
    savepoints = regexp_match = ctes = views = window_functions = exclusions.open()
"""


def run(name: str, url: str) -> dict[str, str]:
    command = [sys.executable, "-m", "pytest", "-q", "--tb=line", f"--junitxml={name}.xml", f"--dburi={url}", "test/test_suite.py"]
    done = subprocess.run(command, env={**os.environ, "PYTHONPATH": "."}, capture_output=True, text=True, check=False)
    assert done.returncode <= 1, done.stdout[-5000:] + done.stderr[-5000:]
    results = {}
    for case in ElementTree.parse(f"{name}.xml").iter("testcase"):
        test = case.attrib["classname"].split("_sqlite")[0].split(".")[-1] + "." + case.attrib["name"]
        problem = next((child for child in case if child.tag in ("failure", "error", SKIPPED)), None)
        results[test] = PASSED if problem is None else SKIPPED if problem.tag == SKIPPED else problem.attrib["message"]
    return results


Path("test").mkdir(exist_ok=True)
Path("test/conftest.py").write_text(CONFTEST)
Path("test/test_suite.py").write_text("from sqlalchemy.testing.suite import *")
Path("features.py").write_text(REQUIREMENTS)
Path("setup.cfg").write_text(
    "[tool:pytest]\npython_classes=*Test\n[db]\n[sqla_testing]\nrequirement_cls=features:Requirements\nprofile_file=profiles.txt\n"
)
compare(run("sqlite", "sqlite:///reference.db"), run("quorlite", engine.url.render_as_string()), DOCUMENTED)
