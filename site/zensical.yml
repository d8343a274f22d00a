# The settings of Zensical. pages.py adds the navigation, and writes the result to target/site.
site_name: Synod
site_url: https://docs.synod.dev/
site_description: Scheduled jobs, leader election, locks, shards and shared values for applications on Kubernetes.
copyright: Synod 0.12.0-SNAPSHOT, under the Apache License 2.0
docs_dir: pages
site_dir: html
extra_css: [assets/site.css]
extra_javascript: [assets/search.js, assets/diagrams.js]
use_directory_urls: false # so that the pages also work as files

theme:
  font: false # the fonts of the reader's system
  favicon: assets/icon.svg
  logo: assets/icon.svg
  features:
    - content.code.copy
    - content.tabs.link
    - navigation.indexes
    - navigation.prune
    - navigation.sections
    - navigation.tabs
    - navigation.top
    - toc.follow
  palette:
    - media: "(prefers-color-scheme)"
      toggle: {icon: lucide/sun-moon, name: Switch to light mode}
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: lucide/sun, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: lucide/moon, name: Switch to the mode of the system}

plugins:
  - search: {enabled: false} # the site has its own, in the folder search
  - mkdocstrings:
      handlers:
        python:
          paths: [../../clients/python/src]
          options:
            filters: ["!^_"]
            inherited_members: true
            members_order: source
            separate_signature: true
            show_bases: false
            show_if_no_docstring: true
            show_attribute_values: false
            show_root_toc_entry: false
            show_signature_annotations: true
            show_source: false
            signature_crossrefs: true

# Only what the pages need, so that no other text is taken for syntax.
markdown_extensions:
  - attr_list
  - md_in_html
  - sane_lists
  - tables
  - toc: {permalink: true, toc_depth: 4}
  - pymdownx.highlight: {pygments_lang_class: true}
  - pymdownx.superfences:
      preserve_tabs: true
      custom_fences: [{name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format }]
  - pymdownx.tabbed: {alternate_style: true}
