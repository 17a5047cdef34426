/// PD's readiness checks. [dev.cairn.net.ready] runs and reports them.
@NullMarked
package dev.cairn.pd.ready;

import org.jspecify.annotations.NullMarked;
