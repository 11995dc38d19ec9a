"""Take one step: call a handler, remember the result, and apply it to a configuration."""
