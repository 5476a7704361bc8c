# The manual as a static site; .ci/build-site builds it. docs/site/hooks.py takes the navigation from docs/README.md.
site_name: Quorlite
docs_dir: docs
site_dir: target/site
use_directory_urls: false
exclude_docs: |
  /site/
  !/site/style.css
not_in_nav: |
  /adr/0*.md
hooks: [docs/site/hooks.py]
extra_css: [site/style.css]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false # the default fonts come from another host
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate

plugins:
  - search:
      separator: '[\s\-.,:;=/()"`]+' # also finds quotaBytes in storage.quotaBytes

markdown_extensions:
  - pymdownx.escapeall
  - pymdownx.highlight
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the same anchors as on GitHub
