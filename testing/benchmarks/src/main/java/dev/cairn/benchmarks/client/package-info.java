/// Compares the Java clients. Each measurement has a JVM of its own.
@NullMarked
package dev.cairn.benchmarks.client;

import org.jspecify.annotations.NullMarked;
