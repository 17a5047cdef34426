/// Throughput and latency of raw requests, for Cairn alone and against etcd and RheaKV.
@NullMarked
package dev.cairn.benchmarks.throughput;

import org.jspecify.annotations.NullMarked;
