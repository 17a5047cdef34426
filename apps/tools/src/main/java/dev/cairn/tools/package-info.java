/// Operator tools that run against a cluster: benchmarks, fault drills and the consistency check.
/// The `cli` module parses their arguments.
@NullMarked
package dev.cairn.tools;

import org.jspecify.annotations.NullMarked;
