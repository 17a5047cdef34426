/// Benchmarks of Cairn and etcd, and their statistics. A system under test for raw operations is a
/// [dev.cairn.tools.bench.BenchmarkTarget].
@NullMarked
package dev.cairn.tools.bench;

import org.jspecify.annotations.NullMarked;
