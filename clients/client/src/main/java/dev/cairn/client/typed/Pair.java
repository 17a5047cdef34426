package dev.cairn.client.typed;

/// Two values, for [Codecs#tuple(Codec, Codec)].
public record Pair<A, B>(A first, B second) {}
