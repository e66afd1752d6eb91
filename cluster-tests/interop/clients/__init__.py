"""One scenario for each outside client. Its name is that of its file, with hyphens for underscores.

The first line of a scenario's docstring is shown by `ops/dev/interop --list`. A scenario has two functions:

* `install() -> str` installs the client, and returns its version.
* `check(work: Workspace) -> None` raises an exception if the client does not work.

A file whose name starts with an underscore is not a scenario.
"""
