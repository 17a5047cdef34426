package dev.cairn.client.typed;

/// Three values, for [Codecs#tuple(Codec, Codec, Codec)].
public record Triple<A, B, C>(A first, B second, C third) {}
