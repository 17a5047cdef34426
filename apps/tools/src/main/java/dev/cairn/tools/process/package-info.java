/// Child processes, as the drills, the integration tests and the benchmarks run them.
@NullMarked
package dev.cairn.tools.process;

import org.jspecify.annotations.NullMarked;
