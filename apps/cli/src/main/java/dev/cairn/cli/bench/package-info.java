/// The `cairn bench` commands. The benchmarks are in `dev.cairn.tools.bench`.
@NullMarked
package dev.cairn.cli.bench;

import org.jspecify.annotations.NullMarked;
