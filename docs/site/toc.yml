# The top bar, with paths from the root of the repository. docs/toc.yml lists the pages.
- name: Docs
  href: docs/
- name: .NET API
  href: api/
- name: Changelog
  href: CHANGELOG.md
