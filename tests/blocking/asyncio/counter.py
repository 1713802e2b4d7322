"""A module with state, of which each boot needs its own copy."""

boots = 0
