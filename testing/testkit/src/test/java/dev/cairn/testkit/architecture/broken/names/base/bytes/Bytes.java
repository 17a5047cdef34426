package dev.cairn.testkit.architecture.broken.names.base.bytes;

/// May be used by all of base.
public record Bytes(int length) {}
