/// What all benchmarks share: options, child processes and the cluster under test.
@NullMarked
package dev.cairn.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
