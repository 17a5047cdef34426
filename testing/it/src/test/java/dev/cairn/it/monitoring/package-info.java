/// Status pages, readiness checks, metrics, alerts and traces.
@NullMarked
package dev.cairn.it.monitoring;

import org.jspecify.annotations.NullMarked;
