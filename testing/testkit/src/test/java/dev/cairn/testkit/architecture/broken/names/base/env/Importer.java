package dev.cairn.testkit.architecture.broken.names.base.env;

import dev.cairn.testkit.architecture.broken.names.base.metrics.Metric;

/// Uses another package of base.
record Importer(Metric metric) {}
