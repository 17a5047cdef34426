/// Workloads and data sets for the integration tests, with the checks of their results.
/// [dev.cairn.it.load.Load] runs them.
@NullMarked
package dev.cairn.it.load;

import org.jspecify.annotations.NullMarked;
