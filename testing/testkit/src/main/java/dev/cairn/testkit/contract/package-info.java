/// Contract tests: one abstract suite per storage interface, which checks the documented guarantees
/// against every implementation. A new implementation extends the suite and supplies a way to open
/// it.
@NullMarked
package dev.cairn.testkit.contract;

import org.jspecify.annotations.NullMarked;
