# The Zensical configuration of the manual's site. prepare.py copies it to target, with the navigation from docs/README.md.
site_name: Quorlite
docs_dir: site-source
site_dir: site
use_directory_urls: false
extra_css: [site/style.css]

validation:
  invalid_links: true
  invalid_link_anchors: true

theme:
  variant: classic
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
