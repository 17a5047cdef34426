/// PD's readiness checks. [dev.cairn.net.ready] runs and reports them.
@NullMarked
package dev.cairn.pd.monitoring.ready;

import org.jspecify.annotations.NullMarked;
