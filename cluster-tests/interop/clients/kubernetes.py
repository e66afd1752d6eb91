"""A real Kubernetes validates the manifests, and runs the procedures of the guide."""

import re

from interop import REPOSITORY, installers
from interop.cluster import program
from interop.workspace import Workspace

VALIDATE = REPOSITORY / "ops/dev/test-kubernetes"


def install() -> str:
    """The script installs what it needs."""
    return str(re.findall(r"kubernetes-server=([\d.]+)", VALIDATE.read_text())[0])


def check(work: Workspace) -> None:
    work.run(VALIDATE, program(), timeout_s=installers.TIMEOUT_S)
