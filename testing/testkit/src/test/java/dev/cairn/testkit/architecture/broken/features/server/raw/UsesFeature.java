package dev.cairn.testkit.architecture.broken.features.server.raw;

import dev.cairn.testkit.architecture.broken.features.server.feature.Feature;

/// Uses a feature, which the raw path must not know.
record UsesFeature(Feature feature) {}
