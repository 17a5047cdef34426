/// PD's metrics and readiness checks.
@NullMarked
package dev.cairn.pd.monitoring;

import org.jspecify.annotations.NullMarked;
