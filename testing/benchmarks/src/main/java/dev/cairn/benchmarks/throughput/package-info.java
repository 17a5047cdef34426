/// Measures Cairn as separate processes, alone and against etcd and RheaKV. Start at
/// [dev.cairn.benchmarks.compare.Compare].
@NullMarked
package dev.cairn.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
