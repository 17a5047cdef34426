@NullMarked
package dev.cairn.pd.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
