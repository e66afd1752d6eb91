"""Reads an application's setup from docs/guide/connect/recipes.md, so that the scenarios test what the guide says."""

import re
import shlex
import textwrap

from interop import REPOSITORY
from interop.cluster import APPLICATION
from interop.portal import Portal
from interop.workspace import require


class Recipe:
    """The section with this heading. Its `quorate` commands are run at once.

    `here` maps texts of the guide, such as the application's URL, to their replacements. CLIENT_ID and CLIENT_SECRET
    are replaced with those of the last client that the commands create, and NAME_SECRET with that of the client NAME.
    """

    def __init__(self, portal: Portal, heading: str, here: dict[str, str]) -> None:
        guide = (REPOSITORY / "docs/guide/connect/recipes.md").read_text()
        self.text = guide.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
        self.here = {
            "login.example.org": portal.url.removeprefix("https://"),
            "--application web": f"--application {APPLICATION}",
            **here,
        }
        for command in self.block("sh").replace("\\\n", "").splitlines():
            created = portal.cluster.json(*shlex.split(command)[1:])
            client, secret = created["client"], created.get("secret", "")
            self.here |= {
                "CLIENT_ID": client["id"],
                "CLIENT_SECRET": secret,
                f"{client['name'].upper()}_SECRET": secret,
            }

    def block(self, language: str) -> str:
        """The code blocks in this language, joined."""
        blocks = re.findall(rf"(?ms)^ *```{language}\n(.*?)^ *```$", self.text)
        require(blocks, f"the recipe has no block marked {language}")
        text = "".join(textwrap.dedent(block) for block in blocks)
        for example, value in self.here.items():
            text = re.sub(rf"(?<!\w){re.escape(example)}", value, text)
        return text
