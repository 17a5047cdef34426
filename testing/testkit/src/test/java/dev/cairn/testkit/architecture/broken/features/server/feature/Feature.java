package dev.cairn.testkit.architecture.broken.features.server.feature;

/// A class of a feature.
public record Feature() {}
