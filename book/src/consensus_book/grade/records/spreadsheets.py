"""Recognize the other forms in which a spreadsheet saves a name that looks like a number or a date."""

import re
from collections import Counter

NUMBER = re.compile(r"\d+(\.\d+)?(e\+?\d+)?", re.IGNORECASE)
DIGITS = 15  # that a spreadsheet keeps of a number
MONTHS = "january february march april may june july august september october november december".split()
MIDNIGHT = re.compile(r"[ t](00?:00(:00)?|12:00(:00)? am)$")


def is_same_number(text: str, other: str) -> bool:
    """Return whether two texts are one number, as 007 and 7 are."""
    return all(map(NUMBER.fullmatch, (text, other))) and float(text) == float(other)


def is_rounded(text: str, original: str) -> bool:
    """Return whether a text shows a whole number as a spreadsheet may: 1234567 as 1,234,567 or 1.23E+06."""
    text = text.replace(",", "")
    if not (NUMBER.fullmatch(text) and NUMBER.fullmatch(original)):
        return False
    mantissa, has_exponent, _ = text.lower().partition("e")
    decimals = len(mantissa.partition(".")[2]) if has_exponent else DIGITS - 1
    last_place = float(f"1e{len(f'{float(original):.0f}') - 1 - decimals}")
    return abs(float(text) - float(original)) < last_place


def is_same_date(text: str, original: str) -> bool:
    """Return whether a text may be a date in another form. A spreadsheet adds the year or the day that it lacked."""
    parts, original_parts = _read_date(text), _read_date(original)
    return bool(original_parts) and original_parts <= parts


def _read_date(text: str) -> Counter[int]:
    """Return the numbers in a date, without their order, which depends on the country. Any other text has none."""
    text = MIDNIGHT.sub("", text.lower())
    numbers = []
    for word in re.findall(r"\d+|[^\d\s,./-]+", text):
        if re.fullmatch(r"(19|20)?\d\d|\d", word):
            numbers.append(int(word) % 100)
        elif months := [number for number, month in enumerate(MONTHS, 1) if len(word) > 2 and month.startswith(word)]:
            numbers += months
        else:
            return Counter()
    return Counter(numbers if len(numbers) in (2, 3) and min(numbers) <= len(MONTHS) else ())
