"""Value classes that no protocol imports."""

from dataclasses import dataclass
from enum import Enum
from typing import NamedTuple


class Size(Enum):
    LARGE = 1


class Address(NamedTuple):
    city: str


@dataclass(frozen=True)
class Parcel:
    size: Size
    address: Address
