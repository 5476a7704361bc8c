"""Writes the input of the site generator to target, from Markdown that is written for reading in the repository.

The project has no public address, so a link that leaves docs/ cannot point to a source browser. The site instead includes each linked
file below repository/, and the generator checks the links and anchors of those files like all others.
"""

import json
import os
import re
import shutil
import sys
from pathlib import Path

DOCS = Path(__file__).resolve().parents[1]
ROOT = DOCS.parent
SOURCE = ROOT / "target" / "site-source"
IMAGES = (".png", ".svg")

FENCED_BLOCK = re.compile(r"(^```.*?^```$)", re.MULTILINE | re.DOTALL)
CODE_SPAN = re.compile(r"`[^`\n]+`")
# The first alternative consumes code spans, so that text in them is not taken for a link.
LOCAL_LINK = re.compile(CODE_SPAN.pattern + r"|\[(?P<text>[^\[\]]*)\]\((?P<path>[^):#\s]+)(?P<anchor>#[^)\s]*)?\)")
LIST_ITEM = re.compile(r"^(-|\d+\.) .*\n(?:\n* {2}.*\n)*", re.MULTILINE)

problems: list[str] = []


def navigation() -> list[object]:
    """Builds the navigation from the index: a section for each heading, and a page for each table row."""
    sections: list[object] = [{"Manual": "README.md"}]
    unlisted = set(DOCS.glob("*/*.md")) - set(DOCS.glob("adr/0*.md"))
    for section in (DOCS / "README.md").read_text("utf-8").split("\n## ")[1:]:
        rows = {title: (DOCS / path).resolve() for title, path in re.findall(r"^\| \[(.+?)\]\((.+?)\)", section, re.MULTILINE)}
        unlisted -= set(rows.values())
        sections.append({section.partition("\n")[0]: [{title: site_path(page)} for title, page in rows.items()]})
    problems.extend(f"docs/README.md does not list {page.relative_to(ROOT)}" for page in sorted(unlisted))
    return sections


def write_pages() -> None:
    """Converts every page, and the files that the pages link to, directly or through other such files."""
    pending = [DOCS / "site" / "style.css", *DOCS.glob("*.md"), *DOCS.glob("*/*.md")]
    seen = set(pending)
    while pending:
        source = pending.pop()
        target = SOURCE / site_path(source)
        target.parent.mkdir(parents=True, exist_ok=True)
        if target.suffix != ".md":
            shutil.copyfile(source, target)
            continue
        linked: set[Path] = set()
        markdown = convert(source, linked) if source.suffix == ".md" else listing(source)
        if not source.is_relative_to(DOCS):
            markdown = "---\nsearch: {exclude: true}\n---\n" + markdown  # a search should find the manual, not the design pages
        target.write_text(markdown, "utf-8")
        pending.extend(sorted(linked - seen))
        seen |= linked


def site_path(source: Path) -> str:
    """Returns the path of a file of the repository in the generator's input."""
    if source.is_relative_to(DOCS):
        return source.relative_to(DOCS).as_posix()
    # Web servers often hide directories whose names start with a dot.
    path = "repository/" + "/".join(part.lstrip(".") for part in source.relative_to(ROOT).parts)
    return path if source.suffix in (".md", *IMAGES) else path + ".md"


def listing(source: Path) -> str:
    """Returns a page that shows a source file."""
    return f"# {source.name}\n\n`{source.relative_to(ROOT)}`\n\n````{source.suffix[1:]}\n{source.read_text('utf-8')}\n````\n"


def convert(source: Path, linked: set[Path]) -> str:
    """Returns a page with its links and syntax adapted to the site, and adds its targets to `linked`."""

    def replace(link: re.Match[str]) -> str:
        if link["path"] is None:
            return link[0]
        target = (source.parent / link["path"]).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            problems.append(f"{source.relative_to(ROOT)} links to {link['path']}, which is not in the repository")
            return link["text"]
        if target.is_dir():
            return link["text"]  # the site has no directory listings
        linked.add(target)
        path = os.path.relpath(site_path(target), os.path.dirname(site_path(source)) or ".")
        return f"[{link['text']}]({path}{link['anchor'] or ''})"

    parts = FENCED_BLOCK.split(source.read_text("utf-8"))
    parts[::2] = [unescape_pipes(LIST_ITEM.sub(indent_item, LOCAL_LINK.sub(replace, text))) for text in parts[::2]]
    return "".join(parts)


def indent_item(item: re.Match[str]) -> str:
    """Indents a list item's further lines by four spaces, as Python-Markdown requires. GitHub aligns them with the item's text."""
    text = re.sub(rf"(?m)^ {{{len(item[1]) + 1}}}", "    ", item[0])
    return text + "\n" if "\n\n" in text else text  # the next item must not continue this item's last paragraph


def unescape_pipes(text: str) -> str:
    """Removes the backslash that GitHub needs before a pipe in a table's code span, because Python-Markdown would show it."""
    return re.sub(r"(?m)^\|.*", lambda row: CODE_SPAN.sub(lambda code: code[0].replace("\\|", "|"), row[0]), text)


if __name__ == "__main__":
    shutil.rmtree(SOURCE, ignore_errors=True)
    write_pages()
    config = (DOCS / "site" / "config.yml").read_text("utf-8")
    (SOURCE.parent / "site.yml").write_text(f"{config}\nnav: {json.dumps(navigation())}\n", "utf-8")
    sys.exit("\n".join(problems) or None)
