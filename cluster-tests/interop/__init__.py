"""Tests with outside clients that are too heavy for ops/test. ops/dev/interop runs them."""

from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
