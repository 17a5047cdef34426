/// PD's Prometheus metrics.
@NullMarked
package dev.cairn.pd.metrics;

import org.jspecify.annotations.NullMarked;
